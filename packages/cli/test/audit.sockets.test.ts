/** `joinery serve --audit FILE`, and `joinery audit`. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { serveHere } from './start-here.ts'

test('who gives whom which permission is on record, and a changed record is noticed', async () => {
  const folder = temporaryDirectory()
  const file = join(folder, 'audit.jsonl')
  const store = ['--store', `sqlite:${join(folder, 'a.sqlite')}`]
  const first = await serveHere([...store, '--audit', file])
  const { stdout } = await joineryHere(['keys', 'create', ...store, '--tenant', 'acme', '--name', 'backend'])
  const key = stdout.trim()
  const id = key.slice(3, 19)
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', 'X-API-Key': key, 'Content-Type': 'application/json' }
  const put = async (url: string, path: string, body: object) =>
    (await fetch(`${url}/v1/${path}`, { method: 'PUT', headers, body: JSON.stringify(body) })).status
  expect(await put(first.url, 'docs/plan', { type: 'lww', value: 1 })).toBe(201)
  expect(await put(first.url, 'docs/plan/access/user:ben', { role: 'writer' })).toBe(200)
  expect(await first.stop()).toBe(0)

  // A server that is killed may leave a line without its end.
  appendFileSync(file, '{"time":"2026')
  const second = await serveHere([...store, '--audit', file])
  const flags = ['--url', second.url, '--tenant', 'acme']
  expect(
    await joineryHere(['access', 'set', 'plans/*', 'user:ann', 'owner', ...flags], { JOINERY_API_KEY: key }),
  ).toMatchObject({ code: 0 })
  expect((await joineryHere(['keys', 'revoke', ...store, id])).code).toBe(0)
  expect(await second.stop()).toBe(0)

  const text = readFileSync(file, 'utf8')
  const by = { node: 'n', key: id }
  const lines = text.trimEnd().split('\n')
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    { event: 'key created', tenant: 'acme', key: { id, name: 'backend' }, previous: '0'.repeat(64) },
    { event: 'grant', tenant: 'acme', document: 'plan', who: 'user:ben', role: 'writer', by },
    { event: 'rule', tenant: 'acme', rule: { documents: 'plans/*', who: 'user:ann', role: 'owner' }, by: { key: id } },
    { event: 'key revoked', tenant: 'acme', key: { id } },
  ])
  expect(text).not.toContain(key.slice(20))

  expect(await joineryHere(['audit', file])).toMatchObject({ code: 0, stdout: expect.stringContaining('4 lines') })
  writeFileSync(file, text.replace('"writer"', '"reader"'))
  expect(await joineryHere(['audit', file])).toMatchObject({ code: 1, stdout: expect.stringContaining('line 3 ') })
  const refused = await joineryHere(['serve', ...store, '--addr', '127.0.0.1:0', '--audit', file])
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('has been modified: line 3') })
})
