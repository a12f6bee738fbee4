/**
 * Serves one page: a script of the repository with all that it imports, from source.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { fileURLToPath } from 'node:url'
import { build, type Plugin } from 'esbuild'

export interface PageServer {
  readonly port: number
  /** The page. The loopback counts as secure, so the page has all that the browser has. */
  readonly url: string
  close(): Promise<void>
}

const page = '<!doctype html><meta charset="utf-8"><title>test</title><script type="module" src="/page.js"></script>'

export interface PageOptions {
  /** Serves each module behind an `import()` as `/chunks/NAME-HASH.js`, and shared code as `/chunks/chunk-HASH.js`. */
  readonly splitting?: boolean
  /** Whether to respond with 404 for this script, as after a deployment. */
  readonly isRemoved?: (path: string) => boolean
  readonly plugins?: Plugin[]
}

/** Bundles the script and serves it on a free port of the loopback. */
export async function servePage(
  script: URL,
  { splitting = false, isRemoved, plugins = [] }: PageOptions = {},
): Promise<PageServer> {
  const { outputFiles } = await build({
    entryPoints: { page: fileURLToPath(script) },
    chunkNames: 'chunks/[name]-[hash]',
    splitting,
    plugins,
    bundle: true,
    write: false,
    outdir: '/',
    format: 'esm',
    platform: 'browser',
    target: 'es2025',
    // Packages of the workspace run from source, as they do under vitest.
    conditions: ['@joinery/source'],
    jsx: 'automatic',
    logLevel: 'silent',
  })
  const textOf = (url: string | undefined) => outputFiles.find(({ path }) => path === url)?.text
  const server = createServer((request, response) => {
    const code = isRemoved?.(request.url ?? '') ? undefined : textOf(request.url)
    const isScript = code !== undefined
    // A page that is not there stays that: Chromium asks for an icon.
    response.statusCode = isScript || request.url === '/' ? 200 : 404
    response.setHeader('content-type', isScript ? 'text/javascript; charset=utf-8' : 'text/html; charset=utf-8')
    response.setHeader('cache-control', 'no-store')
    response.end(response.statusCode === 404 ? '' : isScript ? code : page)
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  return {
    port,
    url: `http://127.0.0.1:${port}/`,
    async close() {
      server.closeAllConnections()
      server.close()
      await once(server, 'close')
    },
  }
}
