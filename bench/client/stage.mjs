/** A real browser, a page and a server process, as the tests have them. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { publishedPlugin } from '../lib/published.mjs'

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url))

async function bundled(entry, options) {
  const { outputFiles } = await build({
    entryPoints: [pathOf(entry)],
    bundle: true,
    write: false,
    format: 'esm',
    ...options,
  })
  return outputFiles[0].text
}

/** Isolated, so that the clock of the page is exact. */
async function servePage(script) {
  const code = await bundled(script, {
    platform: 'browser',
    target: 'es2025',
    minify: true,
    plugins: [publishedPlugin],
  })
  const page = '<!doctype html><meta charset="utf-8"><title>bench</title><script type="module" src="/page.js"></script>'
  const server = createServer((request, response) => {
    const isScript = request.url === '/page.js'
    response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html')
    response.setHeader('cross-origin-opener-policy', 'same-origin')
    response.setHeader('cross-origin-embedder-policy', 'require-corp')
    response.end(isScript ? code : page)
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  return { url: `http://127.0.0.1:${server.address().port}`, close: () => server.close() }
}

async function startJoinery(directory, origin) {
  const main = pathOf('../../lib/cli/bin/joinery.js')
  const flags = [
    '--addr',
    '127.0.0.1:0',
    '--store',
    `sqlite:${join(directory, 'server.sqlite')}`,
    '--allow-origin',
    origin,
  ]
  const child = spawn(process.execPath, [main, 'serve', ...flags], { stdio: ['ignore', 'pipe', 'ignore'] })
  for await (const line of createInterface({ input: child.stdout })) {
    const url = /listening on (https?:\/\/\S+)/.exec(line)?.[1]
    if (url === undefined) continue
    child.stdout.resume()
    return { url, stop: () => new Promise((resolve) => child.once('exit', resolve).kill('SIGTERM')) }
  }
  throw new Error('the server did not start')
}

/** Runs with a stage that is gone afterwards. */
export async function onStage(run, { script, startServer = startJoinery, flags }) {
  const directory = mkdtempSync(join(tmpdir(), 'joinery-bench-client-'))
  const pages = await servePage(script)
  const server = await startServer(directory, pages.url)
  const { startBrowser } = await loadHarness('browser/chromium.ts')
  let stopped
  const stopServer = () => {
    stopped ??= server.stop()
    return stopped
  }
  const browsers = []
  /** Browsers with profiles on disk: what a private window stores stays in memory. */
  const newBrowser = async () => {
    const browser = await startBrowser({ flags })
    browsers.push(browser)
    return browser
  }
  try {
    const browser = await newBrowser()
    return await run({
      url: server.url,
      stopServer,
      directory,
      browser,
      newBrowser,
      version: browser.browser.version(),
      /** A page that runs the script. */
      async newPage({ context } = browser) {
        const page = await context.newPage()
        await page.goto(pages.url)
        return page
      },
      /**
       * A page that opens a document by itself, as pages do, and what tells the milliseconds that its main thread has
       * worked.
       */
      async openPage(options) {
        const page = await browser.context.newPage()
        const session = await page.context().newCDPSession(page)
        await session.send('Performance.enable', { timeDomain: 'threadTicks' })
        await page.goto(`${pages.url}/#${encodeURIComponent(JSON.stringify(options))}`)
        const cpuMs = async () => {
          const { metrics } = await session.send('Performance.getMetrics')
          return metrics.find(({ name }) => name === 'TaskDuration').value * 1000
        }
        return { page, cpuMs }
      },
    })
  } finally {
    for (const browser of browsers) await browser.remove()
    await stopServer()
    pages.close()
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Imports a TypeScript module of the tests, by its path in `scripts`. */
export async function loadHarness(path) {
  const outfile = join(pathOf('.'), `.harness-${process.pid}-${basename(path)}.mjs`)
  await build({
    entryPoints: [pathOf(`../../scripts/${path}`)],
    outfile,
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
  })
  try {
    return await import(outfile)
  } finally {
    rmSync(outfile, { force: true })
  }
}

export const call = (page, name, ...args) =>
  page.evaluate(([method, values]) => globalThis.bench[method](...values), [name, args])
