/** `joinery import --from` against a real server. Hocuspocus 4.7 wrote `hocuspocus.db` with its SQLite extension. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import * as A from '@automerge/automerge'
import { expect, test } from 'vitest'
import * as Y from 'yjs'
import { serverApi } from '../../src/remote/server-api.ts'
import { joinery, joineryHere, ROOT, spawnJoinery, temporaryDirectory } from '../joinery.ts'
import { serveHere } from '../start-here.ts'

function folderOf(files: Record<string, Uint8Array | string>): string {
  const folder = temporaryDirectory()
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
  return folder
}

function typed(text: string, doc = new Y.Doc()): Buffer {
  doc.getText('notes').insert(doc.getText('notes').length, text)
  return Buffer.from(Y.encodeStateAsUpdate(doc))
}

async function start() {
  const { url, stop } = await serveHere(['--store', 'memory:'])
  const state = join(temporaryDirectory(), 'state')
  const api = serverApi({ url, tenant: 'home', key: undefined, json: true })
  const target = ['--url', url, '--tenant', 'home', '--state', state, '--json']
  async function run(path: string, ...flags: string[]) {
    const { code, stdout, stderr } = await joineryHere(['import', '--from', 'yjs', path, ...target, ...flags])
    const lines = stdout.split('\n').flatMap((line) => (line ? [JSON.parse(line)] : []))
    const totals = lines.pop()
    const outcomes = Object.fromEntries(lines.map(({ id, status, reason }) => [id, reason ?? status]))
    return { code, stderr, outcomes, ...totals }
  }
  const read = (id: string) => api.get<{ value: object; version: number }>(`/v1/docs/${encodeURIComponent(id)}`)
  const prepend = (id: string, text: string) =>
    api.send('POST', `/v1/docs/${id}/ops`, {
      type: 'doc',
      ops: [{ path: ['notes'], of: 'text', type: 'insert', index: 0, text }],
    })
  return { url, stop, state, target, api, run, read, prepend }
}

test('the commands of the guide import a database of Hocuspocus', async () => {
  const { url, state, api, read } = await start()
  const guide = readFileSync(join(ROOT, 'docs/guides/importing.md'), 'utf8')
  const [dry = '', real = ''] = guide.match(/(?<=^npx joinery ).*/gm) ?? []
  const run = (line: string) => {
    const words = line.split(' ').map((word) => word.replace('db.sqlite', join(import.meta.dirname, 'hocuspocus.db')))
    return joinery([...words, '--state', state], { JOINERY_URL: url })
  }
  const { stdout } = await run(dry)
  expect(stdout).toContain('letter: meta.icon: bytes become a base64 string')
  expect(stdout).toContain('default: richText(),\n  meta: json(),')
  expect(existsSync(state)).toBe(false)
  expect(await run(real)).toMatchObject({ code: 0, stdout: expect.stringContaining('\n2 imported\n') })
  expect(JSON.stringify(await api.get('/v1/docs/letter/richtext', { path: 'default' }))).toContain('**Sail at noon**')
  expect((await run(real)).stdout).toContain('\n2 unchanged\n')
  expect((await read('trips/Zürich 50%')).version).toBe(1)
})

test('late edits merge with newer ones, but only with the state of earlier imports', async () => {
  const { run, read, prepend, state } = await start()
  const old = new Y.Doc()
  const [first, second] = [folderOf({ log: typed('sail', old) }), folderOf({ log: typed(' at noon', old) })]
  await run(first)
  await prepend('log', 'We ')
  rmSync(state, { recursive: true })
  expect((await run(second)).outcomes.log).toContain('another --state')
  expect(await run(first)).toMatchObject({ unchanged: 1 })
  expect(await run(second, '--dry-run')).toMatchObject({ updated: 1 })
  expect(await run(second)).toMatchObject({ updated: 1 })
  expect(await run(first)).toMatchObject({ unchanged: 1 })
  expect((await read('log')).value).toEqual({ notes: 'We sail at noon' })
})

test('an empty document accepts late edits', async () => {
  const { run, read, prepend } = await start()
  await run(folderOf({ log: typed('') }))
  await prepend('log', 'a')
  expect(await run(folderOf({ log: typed('a') }))).toMatchObject({ updated: 1 })
  expect((await read('log')).value).toEqual({ notes: 'aa' })
})

test('accepts the usual encodings, and refuses other files and taken ids one by one', async () => {
  const { run, read, prepend, api } = await start()
  const bytes = typed('sail')
  for (const id of ['taken', 'gone']) await prepend(id, 'mine')
  await api.send('DELETE', '/v1/docs/gone')
  const good = { 'a/b.yjs': bytes, 'c.bin.gz': gzipSync(bytes), 'd.b64': `\ufeff${bytes.toString('base64')}\r\n` }
  const bad = { cut: bytes.subarray(0, -3), blank: '', json: '{"notes":"sail"}', taken: bytes, gone: bytes }
  const folder = folderOf({ ...good, ...bad, '.DS_Store': 'x' })
  const { outcomes, ...result } = await run(folder)
  expect(result).toMatchObject({ code: 3, imported: 3, refused: 5 })
  expect(Object.keys(bad).map((id) => outcomes[id])).toEqual(
    ['truncated', 'empty', 'got JSON', 'another document', 'deleted'].map((cause) => expect.stringContaining(cause)),
  )
  for (const id of ['a/b', 'c', 'd']) expect((await read(id)).value).toEqual({ notes: 'sail' })
  expect(await run(folder, '--existing', 'skip')).toMatchObject({ unchanged: 3, skipped: 2, refused: 3 })
  expect((await read('taken')).value).toEqual({ notes: 'mine' })
  await expect(read('cut')).rejects.toThrow(/NOT_FOUND/)
})

test('reads the storage folder of automerge-repo', async () => {
  const { run, read } = await start()
  const first = A.from({ size: 1 })
  const snapshot = A.save(first)
  const change = A.saveIncremental(A.change(first, (doc) => Object.assign(doc, { size: 2 })))
  const files = { 'ab/c/snapshot/1': snapshot, 'ab/c/incremental/2': change, 'st/orage-adapter-id': 'x' }
  expect(await run(folderOf(files), '--from', 'automerge')).toMatchObject({ code: 0, imported: 1 })
  expect((await read('abc')).value).toEqual({ size: 2 })
})

test('resumes after SIGKILL, and fails without a server', async () => {
  const { run, target, stop, api } = await start()
  const row = (_: unknown, i: number) => JSON.stringify({ name: `d${i}`, data: `\\x${typed(`${i}`).toString('hex')}` })
  const file = join(folderOf({ 'all.jsonl': Array.from({ length: 300 }, row).join('\n') }), 'all.jsonl')
  const { child } = spawnJoinery(['import', '--from', 'yjs', file, ...target])
  child.stdout?.once('data', () => child.kill('SIGKILL'))
  await new Promise((resolve) => child.once('exit', resolve))
  const { imported, unchanged } = await run(file)
  expect([imported + unchanged, unchanged > 0]).toEqual([300, true])
  const { documents } = await api.get<{ documents: { version: number }[] }>('/v1/docs', { limit: '1000' })
  expect(documents.map(({ version }) => version)).toEqual(Array(300).fill(1))
  await stop()
  expect(await run(file)).toMatchObject({ code: 1, stderr: expect.stringContaining('ECONNREFUSED') })
})

test.each([
  [['--dry-run'], '--dry-run requires --from'],
  [['--from', 'yjs', '--store', 'sqlite:a'], '--store cannot be used with --from'],
  [['--from', 'yjs', '--dry-run'], 'found no documents'],
])('refuses %j', async (flags, message) => {
  const result = await joineryHere(['import', temporaryDirectory(), ...flags])
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining(message) })
})
