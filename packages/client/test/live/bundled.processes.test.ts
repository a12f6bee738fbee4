/** Clients in applications that are bundled for a server, and what is said of connections that fail. */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { build, type Plugin } from 'esbuild'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { openSocket } from '../../src/node.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { open, until } from './support.ts'

let server: ServerProcess
const directory = mkdtempSync(join(tmpdir(), 'joinery-'))

beforeAll(async () => {
  server = await startServer()
})
afterAll(async () => {
  await server.stop()
  rmSync(directory, { recursive: true, force: true })
})

/** What bundlers make of packages that are not installed, and need not be. */
const emptyModules: Plugin = {
  name: 'empty',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(bufferutil|utf-8-validate)$/ }, ({ path }) => ({ path, namespace: 'empty' }))
    onLoad({ filter: /.*/, namespace: 'empty' }, () => ({ contents: 'module.exports = {}' }))
  },
}

it('saves what is too long for a short frame', async () => {
  const outfile = join(directory, 'route.mjs')
  await build({
    stdin: {
      contents: `
        import { createClient } from '@joinery/client'
        import { openSocket } from '@joinery/client/node'
        import { defineSchema, text } from '@joinery/core'
        const client = createClient({ url: '${server.url}', tenant: 'acme', nodeId: 'route', openSocket })
        const doc = client.open('page', defineSchema({ body: text() }))
        await doc.ready
        doc.change(({ body }) => body.insert(0, 'x'.repeat(200)))
        await doc.saved()
        console.log(doc.status.pending, 'WS_NO_BUFFER_UTIL' in process.env)
        await client.close()`,
      resolveDir: fileURLToPath(new URL('../../', import.meta.url)),
    },
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@joinery/source'],
    plugins: [emptyModules],
    banner: { js: `import { createRequire } from 'node:module'; const require = createRequire(import.meta.url)` },
    outfile,
  })
  const { stdout } = await promisify(execFile)(process.execPath, [outfile])
  expect(stdout).toBe('0 false\n')
})

it('says why a connection fails', async () => {
  const gateway = createServer((_, answer) => answer.writeHead(502).end())
  gateway.on('upgrade', (_, socket) => socket.end('HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n'))
  await new Promise<void>((resolve) => gateway.listen(0, '127.0.0.1', resolve))
  const refused = new TypeError('a page may not do that')
  const broken = new TypeError('mask is not a function')
  const cases = [
    [`http://127.0.0.1:${(gateway.address() as AddressInfo).port}`, openSocket, /502/],
    [closedUrl, openSocket, /ECONNREFUSED/],
    [
      server.url,
      () => {
        throw refused
      },
      refused.message,
    ],
    [
      server.url,
      (url: string) =>
        Object.assign(openSocket(url), {
          send: () => {
            throw broken
          },
        }),
      broken.message,
    ],
  ] as const
  for (const [url, opener, reason] of cases) {
    const client = open(url, 'laptop', { openSocket: opener })
    await until(() => client.status.lastError !== undefined, 'an error')
    const { code, message, cause } = client.status.lastError ?? {}
    expect([code, message, (cause as Error).message]).toEqual([
      'CLIENT_OFFLINE',
      expect.stringMatching(reason),
      expect.stringMatching(reason),
    ])
    await client.close()
  }
  gateway.close()
})
