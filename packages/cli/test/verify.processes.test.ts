// Release test: starts many processes.
/** `joinery verify`, and backups of a damaged store. */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { createSyncServer, folderOfScope } from '@joinery/server'
import { describe, expect, test } from 'vitest'
import { withStore } from './data-helpers.ts'
import { joineryHere, type Serving, serve, temporaryDirectory } from './joinery.ts'

const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'backend', 'Content-Type': 'application/json' }
const PICTURE = 'the content of a picture'

async function put({ url }: Serving, path: string, body: string): Promise<void> {
  expect((await fetch(`${url}/v1/docs/${path}`, { method: 'PUT', headers, body })).ok).toBe(true)
}

function damage(path: string, from: string, to: string): void {
  const content = readFileSync(path, 'latin1')
  expect(content).toContain(from)
  writeFileSync(path, content.replaceAll(from, to), { encoding: 'latin1', flag: 'r+' })
}

/** Two documents and a file, written by a server that has stopped. */
async function written() {
  const directory = temporaryDirectory()
  const path = join(directory, 'data.sqlite')
  const store = `sqlite:${path}`
  const server = await serve(['--store', store])
  for (const value of ['draft', 'pay 100']) await put(server, 'bill', JSON.stringify({ type: 'lww', value }))
  await put(server, 'letter', JSON.stringify({ type: 'lww', value: 'hello' }))
  await put(server, `letter/files/${createHash('sha256').update(PICTURE).digest('hex')}`, PICTURE)
  await server.stop()
  return { directory, path, store }
}

describe.each(['stopped', 'running'])('with the server %s', (state) => {
  test('damage is named, left out of a backup, extracted and repaired', async () => {
    const { directory, path, store } = await written()
    const verify = (...more: string[]) => joineryHere(['verify', '--store', store, ...more])
    expect(await verify()).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^2 documents, .* 1 files are intact/),
    })
    damage(path, 'pay 100', 'pay 900')
    const server = state === 'running' ? await serve(['--store', store]) : undefined

    const extract = join(directory, 'readable.jsonl')
    const found = await verify('--extract', extract)
    expect(found.code).toBe(3)
    expect(found.stdout).toContain('damaged document "bill" of tenant "acme": changes are lost')
    expect(found.stderr).toContain('accept the loss with --repair')
    expect(JSON.parse(readFileSync(extract, 'utf8'))).toEqual({
      tenant: 'acme',
      id: 'bill',
      lost: 'changes',
      value: 'draft',
    })

    const file = join(directory, 'backup.jsonl')
    const backup = await joineryHere(['backup', '--store', store, file])
    expect(backup).toMatchObject({ code: 3, stderr: expect.stringContaining('Left out the damaged document "bill"') })
    const restored = await joineryHere(['restore', file, '--store', `leveldb:${join(directory, 'restored')}`])
    expect(restored).toMatchObject({ code: 3, stdout: expect.stringMatching(/^1 documents, .* 1 files/) })
    expect(restored.stderr).toContain('Left out the damaged document "bill"')

    expect(await verify('--repair')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('repaired document "bill"'),
    })
    expect((await verify()).code).toBe(0)
    const exported = await joineryHere(['export', '--store', store, '--tenant', 'acme', '--id', 'bill', '--no-files'])
    expect(exported.stdout).toContain('"value":"draft"')
    await server?.stop()
  })
})

test('a damaged file is found by its hash', async () => {
  const { directory, store } = await written()
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  const paths = entries.map(({ parentPath, name }) => join(parentPath, name))
  damage(paths.find((path) => readFileSync(path, 'utf8') === PICTURE) as string, 'picture', 'pitcher')
  const { code, stdout } = await joineryHere(['verify', '--store', store, '--json'])
  expect([code, JSON.parse(stdout.split('\n')[0] as string)]).toMatchObject([3, { damaged: 'file', id: 'letter' }])
})

test('files that an interrupted import has not written are missing', async () => {
  const { directory, store } = await written()
  const [file, files] = [join(directory, 'backup.jsonl'), join(directory, 'files')]
  const server = await serve(['--store', store])
  const hash = createHash('sha256').update(PICTURE).digest('hex')
  await put(server, 'letter', JSON.stringify({ type: 'lww', value: { hash } }))
  await server.stop()
  await joineryHere(['backup', '--store', store, file])
  const target = ['--store', `leveldb:${join(directory, 'target')}`, '--files', `folder:${files}`]
  // A file in the place of the tenant's folder stops the import after its documents.
  const obstacle = join(files, folderOfScope({ tenant: 'acme' }).slice(0, -1))
  mkdirSync(files)
  writeFileSync(obstacle, '')
  expect((await joineryHere(['import', file, ...target])).code).toBe(1)
  rmSync(obstacle)
  expect(await joineryHere(['verify', ...target])).toMatchObject({
    code: 3,
    stdout: expect.stringContaining(`damaged file ${hash} of document "letter"`),
    stderr: expect.stringContaining('run it again with --existing skip'),
  })
  expect((await joineryHere(['import', file, ...target, '--existing', 'skip'])).code).toBe(0)
  expect((await joineryHere(['verify', ...target])).code).toBe(0)
})

test.each(['leveldb', 'sqlite'])('damage to the files of %s under a server gets advice that works', async (kind) => {
  const directory = temporaryDirectory()
  const [path, file] = [join(directory, 'data'), join(directory, 'backup.jsonl')]
  const store = ['--store', `${kind}:${path}`]
  await withStore(`${kind}:${path}`, async (opened) => {
    const entries = [{ change: new Uint8Array(10), attributes: '{}' }]
    const life = { kind: 'begin', expectedVersion: 0, incarnation: 'first', attributes: '{}', entries } as const
    await opened.commit({ key: { tenant: 'acme', id: 'plan' }, ...life })
    const receipt = { tenant: 'acme', scope: 'scope', requestHash: 'hash', answer: 'an answer'.repeat(40) }
    await opened.importReceipts(Array.from({ length: 100 }, (_, i) => ({ ...receipt, key: `${i}` })))
  })
  // Unlike `joinery serve`, this server keeps running when its store refuses everything.
  const server = await createSyncServer({ store: `${kind}:${path}` })
  const tables = join(path, 'joinery-leveldb-1')
  const harmed = kind === 'sqlite' ? path : join(tables, readdirSync(tables).find((name) => name.endsWith('.ldb'))!)
  const bytes = readFileSync(harmed)
  // A page of receipts, or a part of the filter and index.
  const at = kind === 'sqlite' ? bytes.lastIndexOf('an answer') & ~4_095 : bytes.length - 400
  writeFileSync(harmed, bytes.fill(0, at, at + 200), { flag: 'r+' })
  for (const command of [['backup', file], ['verify']]) {
    const live = await joineryHere([...command, ...store])
    expect(live).toMatchObject({ code: 3, stderr: expect.stringContaining('Stop the server if it is still running') })
  }
  expect(existsSync(file)).toBe(false)
  await server.close()
  expect((await joineryHere(['backup', file, ...store])).code).toBe(3)
  expect(readFileSync(file, 'utf8')).toContain('"id":"plan"')
})

test('a store that servers refuse is still read', async () => {
  const { directory, path, store } = await written()
  // The name in the table no longer agrees with its indexes.
  const content = readFileSync(path)
  content.write('bell', content.indexOf('bill'))
  writeFileSync(path, content, { flag: 'r+' })
  expect(await joineryHere(['verify', '--store', store])).toMatchObject({
    code: 3,
    stdout: expect.stringContaining('damaged store'),
  })
  const file = join(directory, 'backup.jsonl')
  expect(await joineryHere(['backup', '--store', store, file])).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('Data may be missing'),
  })
  expect(readFileSync(file, 'utf8')).toContain('"id":"letter"')
})

test('a server starts although the record of its place for files is damaged', async () => {
  const directory = temporaryDirectory()
  const path = join(directory, 'data.sqlite')
  const store = ['--store', `sqlite:${path}`]
  const start = () => serve([...store, '--files', `folder:${join(directory, 'pictures')}`])
  await (await start()).stop()
  damage(path, '/pictures', '/pitchers')
  const found = await joineryHere(['verify', ...store])
  expect(found).toMatchObject({ code: 3, stdout: expect.stringContaining('own/files') })
  expect(found.stderr).toContain('Replace it with --repair')
  await (await start()).stop()
  expect((await joineryHere(['verify', ...store])).code).toBe(0)
})

test('a damaged named version is named, and its repair is reported as a deletion', async () => {
  const path = join(temporaryDirectory(), 'data.sqlite')
  const store = `sqlite:${path}`
  const post = ({ url }: Serving, body: object) =>
    fetch(`${url}/v1/docs/bill/versions`, { method: 'POST', headers, body: JSON.stringify(body) })
  const first = await serve(['--store', store])
  await put(first, 'bill', JSON.stringify({ type: 'lww', value: 'pay 100' }))
  await post(first, { name: 'Approved' })
  await put(first, 'bill', JSON.stringify({ type: 'lww', value: 'pay 200' }))
  await first.stop()
  const database = new DatabaseSync(path)
  database.exec(`UPDATE log SET checksum = checksum + 1
    WHERE document = (SELECT document FROM documents WHERE CAST(id AS TEXT) = '"bill"/0')`)
  database.close()
  const version = 'named version 1 "Approved" of the document "bill" of tenant "acme": its content is lost'

  const found = await joineryHere(['verify', '--store', store])
  expect(found).toMatchObject({ code: 3, stdout: expect.stringContaining(`damaged ${version}`) })
  expect(found.stderr).toContain('--repair deletes it. If the version is still in the document history, name it again')
  const server = await serve(['--store', store])
  const repaired = await joineryHere(['verify', '--store', store, '--repair'])
  expect(repaired).toMatchObject({ code: 0, stdout: expect.stringContaining(`deleted ${version}`) })
  expect((await post(server, { name: 'Approved', version: 1 })).ok).toBe(true)
  await server.stop()
})

test('a symbolic link leads to the running server of a store, and to its files', async () => {
  const { directory, path, store } = await written()
  const link = join(directory, 'link')
  symlinkSync(path, link)
  const server = await serve(['--store', store])
  const backup = await joineryHere(['backup', '--store', `sqlite:${link}`, join(directory, 'backup.jsonl')])
  expect(backup).toMatchObject({ code: 0, stdout: expect.stringMatching(/^2 documents, .* 1 files/) })
  await server.stop()
})
