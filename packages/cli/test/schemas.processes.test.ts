/** `joinery schema`, and the guides' programs for registered schemas. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { createClient } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import { defineSchema, ewFlag, lww, orSet, richText } from '@joinery/core'
import { encodeFrame } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { codeBlocks } from '../../../scripts/vitest/guides.ts'
import { command, joinery, spawnJoinery } from './joinery.ts'
import { moduleWith, SCHEMAS_OF_GUIDE } from './schemas-module.ts'
import { serveHere } from './start-here.ts'

async function call(url: string, method: string, body?: object) {
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'test', 'Content-Type': 'application/json' }
  const response = await fetch(`${url}/v1/docs/issue%2F1`, { method, headers, body: JSON.stringify(body) })
  return (await response.json()) as { readonly value: object }
}

test('the Python script changes an issue while somebody types in it', async () => {
  const { url } = await serveHere(['--store', 'memory:', '--schemas', moduleWith(SCHEMAS_OF_GUIDE)])
  await call(url, 'PUT', { value: { body: 'It fails' } })
  const client = createClient({ url, tenant: 'acme', nodeId: 'ann', openSocket })
  onTestFinished(() => client.close())
  const doc = client.open('issue/1', defineSchema({ body: richText(), labels: orSet() }))
  await doc.loaded
  const [script = ''] = codeBlocks('docs/guides/http-api.md', 'python')
  expect(script.trim().split('\n').length).toBeLessThan(15)
  // The script waits for a key between reading and writing.
  const waiting = 'while call("GET")["version"] == issue["version"]: pass\ncall("PUT"'
  let typed = ''
  const typing = setInterval(() => {
    doc.change(({ body }) => body.insert(3, 'x'))
    typed += 'x'
  }, 20)
  const program = script.replace(/http:\/\/[^/]+/, url).replace('call("PUT"', waiting)
  const { stderr } = await command('python3', ['-c', program]).finally(() => clearInterval(typing))
  await doc.saved()
  expect((await call(url, 'GET')).value, stderr).toMatchObject({
    body: `It ${typed}fails\n\nFixed in **2.1**.\n`,
    labels: ['triaged'],
  })
})

test('reports a change that hides values, and migrates the documents', async () => {
  const { url } = await serveHere(['--store', 'memory:'])
  const schema = (...args: string[]) => joinery(['schema', ...args, '--url', url, '--tenant', 'acme'])
  expect(await schema('push', moduleWith(SCHEMAS_OF_GUIDE))).toMatchObject({ code: 0, stderr: '' })
  await call(url, 'PUT', { value: { status: 'done' } })
  const next = (migrates: boolean) => `
    import { defineMigration, defineSchema, ewFlag, lww } from 'joinery'
    const [from, to] = [defineSchema({ status: lww<string>() }), defineSchema({ done: ewFlag() })]
    if (${migrates}) defineMigration({ name: 'done', from, to }, (root, old) => {
      if (old.status.value === 'done') root.done.enable()
    })
    export const schemas = { 'issue/': to }`
  const hiding = await schema('push', moduleWith(next(false)), '--dry-run')
  expect(hiding).toMatchObject({ code: 1, stdout: expect.stringContaining('would hide "status"') })
  const migrating = moduleWith(next(true))
  expect((await schema('push', migrating)).stdout).toContain('missing from 1 of them')
  expect(await schema('migrate', migrating)).toMatchObject({ code: 0, stdout: 'Documents of "issue/" migrated: 1.\n' })
  expect((await call(url, 'GET')).value).toEqual({ done: true })
  expect((await schema('ls')).stdout).toBe('issue/\tdone\n')

  const running = spawnJoinery(['schema', 'migrate', migrating, '--every', '1', '--url', url, '--tenant', 'acme'])
  const old = createClient({ url, tenant: 'acme', nodeId: 'old', openSocket })
  onTestFinished(() => old.close())
  for (const id of ['issue/2', 'issue/3']) {
    const doc = old.open(id, defineSchema({ status: lww(), done: ewFlag() }))
    await doc.loaded
    doc.change(({ status }) => status.set('done'))
    await expect.poll(() => doc.root.done.value).toBe(true)
  }
  running.child.kill('SIGTERM')
  expect(await running.exited).toMatchObject({ code: 0 })
})

test('`migrate` ends with the cause at a server of an earlier release', async () => {
  const server = createServer((_, response) =>
    response.writeHead(200, { 'Content-Type': 'application/json', 'X-Request-ID': '1' }).end('{}'),
  )
  new WebSocketServer({ server }).on('connection', (socket) => {
    socket.send(
      encodeFrame({
        kind: 'goodbye',
        code: 'unsupported_version',
        message: 'expected protocol version 1 to 10',
        retryAfterMs: 0,
        windowMs: 0,
      }),
    )
    socket.close(1008)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const module = moduleWith(`
    import { defineMigration, defineSchema } from 'joinery'
    const schema = defineSchema({})
    defineMigration({ name: 'none', from: schema, to: schema }, () => {})
    export const schemas = { 'issue/': schema }`)
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const ended = await joinery(['schema', 'migrate', module, '--url', url, '--tenant', 'acme'])
  expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining('upgrade the server') })
})
