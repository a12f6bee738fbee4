/** A page for tests in a browser, with a server that it may use. */
import { startBrowser, type TestBrowser } from '../../../../scripts/browser/chromium.ts'
import { type PageOptions, type PageServer, servePage } from '../../../../scripts/browser/page-server.ts'
import { type ServerProcess, startServer } from './server-process.ts'

export interface PageHost {
  readonly browser: TestBrowser
  readonly pages: PageServer
  readonly server: ServerProcess
  remove(): Promise<void>
}

/** @param page the script of the page. */
export async function startPageHost(page: URL, options?: PageOptions): Promise<PageHost> {
  const stops: (() => Promise<void>)[] = []
  const remove = async () => {
    for (const stop of stops.splice(0).reverse()) await stop()
  }
  try {
    const pages = await servePage(page, options)
    stops.push(() => pages.close())
    const server = await startServer('memory:', undefined, ['--allow-origin', new URL(pages.url).origin])
    stops.push(async () => void (await server.stop()))
    const browser = await startBrowser()
    stops.push(() => browser.remove())
    return { browser, pages, server, remove }
  } catch (error) {
    await remove()
    throw error
  }
}
