// Release test: starts many processes.
/** Files of a server of the command: beside its store, copied elsewhere, and served from there. */
import { createHash, randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { createDatabase } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import { joinery, serve, temporaryDirectory } from './joinery.ts'

const directory = temporaryDirectory()
const content = randomBytes(1_500_000)
const hash = createHash('sha256').update(content).digest('hex')
const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'phone' }

async function add({ url }: { readonly url: string }): Promise<Response> {
  const json = { ...headers, 'Content-Type': 'application/json' }
  await fetch(`${url}/v1/docs/plan`, { method: 'PUT', headers: json, body: '{"type":"lww","value":1}' })
  return fetch(`${url}/v1/docs/plan/files/${hash}`, { method: 'PUT', headers, body: content })
}

async function isThere({ url }: { readonly url: string }): Promise<boolean> {
  const answer = await fetch(`${url}/v1/docs/plan/files/${hash}`, { headers })
  return Buffer.from(await answer.arrayBuffer()).equals(content)
}

test('files are beside the store, and are copied to another place', async () => {
  const store = `sqlite:${join(directory, 'app.sqlite')}`
  const first = await serve(['--store', store])
  expect(existsSync(join(directory, 'app.sqlite.files'))).toBe(false)
  expect((await add(first)).status).toBe(200)
  expect(existsSync(join(directory, 'app.sqlite.files'))).toBe(true)

  const copy = `folder:${join(directory, 'copy')}`
  const copying = ['copy-files', '--from', store, '--to', copy, '--json']
  expect(JSON.parse((await joinery(copying)).stdout)).toEqual({ files: 1, copied: 3, present: 0 })
  expect(JSON.parse((await joinery(copying)).stdout)).toEqual({ files: 1, copied: 0, present: 3 })
  await first.stop()
  expect(await isThere(await serve(['--store', store, '--files', copy]))).toBe(true)
})

test('servers that share a database share its files', async () => {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  const [one, other] = [await serve(['--store', postgres.url]), await serve(['--store', postgres.url])]
  expect((await add(one)).status).toBe(200)
  expect(await isThere(other)).toBe(true)
})

test('limits are options, and places that are none are refused', async () => {
  const server = await serve(['--store', 'memory:', '--largest-file', '1'])
  expect(await (await add(server)).json()).toMatchObject({ code: 'LIMIT_EXCEEDED', fileBytesMax: 1_048_576 })
  for (const place of ['/tmp/files', 's3://bucket/a?key=b', 's3://bucket']) {
    const { code, stderr } = await joinery(['serve', '--store', 'memory:', '--files', place])
    expect(code, place).toBeGreaterThan(0)
    expect(stderr).toMatch(/place for files|s3:\/\/BUCKET|AWS_ACCESS_KEY_ID/)
  }
})
