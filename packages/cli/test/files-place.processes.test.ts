// Release test: starts many processes.
/** Commands and servers that meet a place for files that is missing, mistyped or another store's. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { codeBlocks } from '../../../scripts/vitest/guides.ts'
import { joineryHere, serve, temporaryDirectory } from './joinery.ts'

const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'phone' }
const hash = createHash('sha256').update('signed').digest('hex')
const PIECE = '"kind":"piece"'
const paused = async (url: string): Promise<string | undefined> =>
  /^joinery_files_removal_paused (\d)/m.exec(await (await fetch(`${url}/metrics`)).text())?.[1]

/** A running server with one file in the folder `disk`. */
async function start() {
  const directory = temporaryDirectory()
  const at = (name: string): string => join(directory, name)
  const [store, files] = [`sqlite:${at('app.sqlite')}`, `folder:${at('disk')}`]
  const server = await serve(['--store', store, '--files', files])
  const body = JSON.stringify({ type: 'lww', value: hash })
  const json = { ...headers, 'Content-Type': 'application/json' }
  await fetch(`${server.url}/v1/docs/plan`, { method: 'PUT', headers: json, body })
  await fetch(`${server.url}/v1/docs/plan/files/${hash}`, { method: 'PUT', headers, body: 'signed' })
  return { at, store, files, server }
}

async function expectRefusal(command: readonly string[], message: string): Promise<void> {
  expect(await joineryHere(command)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) })
}

test('files that are not found are not taken for none', async () => {
  const { at, store, server } = await start()
  const backup = ['backup', '--store', store, at('night.jsonl')]
  const copy = ['copy-files', '--to', `folder:${at('copy')}`, '--from']
  await expectRefusal([...backup, '--files', `folder:${at('dsik')}`], 'are missing from')
  await expectRefusal([...copy, `folder:${at('dsik')}`], 'there is no folder')
  await expectRefusal([...copy, `sqlite:${at('pap.sqlite')}`], 'there is no folder')
  // An unmounted disk leaves an empty folder.
  renameSync(at('disk'), at('unmounted'))
  mkdirSync(at('disk'))
  await expectRefusal(backup, 'are missing from')
  await server.stop()
  await expectRefusal(backup, 'are missing from')
  await expectRefusal(['migrate', '--from', store, '--to', `sqlite:${at('to.sqlite')}`], 'are missing from')
  expect(existsSync(at('night.jsonl'))).toBe(false)
  // The operator gives them up.
  expect(await joineryHere(['claim-files'], { STORE: store })).toMatchObject({ code: 0 })
  expect(await joineryHere(backup)).toMatchObject({ code: 0 })
})

const pieceIn = (folder: string): string =>
  join(folder, readdirSync(folder, { recursive: true, encoding: 'utf8' }).find((name) => name.endsWith('0-6'))!)

test('the commands of the guide back up a running server and its files', async () => {
  const { at } = await start()
  const inDirectory = (word: string) => word.replace(/app\.sqlite|monday\S+|\/backup\/files/, at)
  const commands = ['guides', 'reference'].flatMap((folder) => codeBlocks(`docs/${folder}/files.md`, 'sh'))
  for (const line of commands.join('').trim().split('\n')) {
    expect(await joineryHere(line.split(/ +/).slice(1).map(inDirectory)), line).toMatchObject({ code: 0 })
  }
  expect(existsSync(at('monday.jsonl.gz'))).toBe(true)
  expect(readFileSync(pieceIn(at('backup/files')), 'utf8')).toBe('signed')
})

test('copy-files uses the place of the server, and repairs damage of the same size in both directions', async () => {
  const { at, store } = await start()
  const copy = `folder:${at('copy')}`
  const expectCopied = async (from: string, to: string, folder: string): Promise<void> => {
    expect(await joineryHere(['copy-files', '--from', from, '--to', to])).toMatchObject({ code: 0 })
    expect(readFileSync(pieceIn(at(folder)), 'utf8')).toBe('signed')
  }
  await expectCopied(store, copy, 'copy')
  writeFileSync(pieceIn(at('copy')), 'sigXed')
  await expectCopied(store, copy, 'copy')
  writeFileSync(pieceIn(at('disk')), 'sigXed')
  await expectCopied(copy, store, 'disk')
})

test('files that were uploaded and are gone are named until they are given up', async () => {
  const { at, store, server } = await start()
  const commands = (name: string) => [
    ['verify', '--store', store],
    ['backup', '--store', store, at(name)],
  ]
  const expectNamed = async (command: string[]): Promise<void> => {
    const { code, stdout, stderr } = await joineryHere(command)
    expect([code, stdout + stderr]).toEqual([3, expect.stringContaining(hash)])
  }
  // Backups and checks leave out what the document no longer refers to.
  const other = createHash('sha256').update('draft').digest('hex')
  await fetch(`${server.url}/v1/docs/plan/files/${other}`, { method: 'PUT', headers, body: 'draft' })
  rmSync(join(pieceIn(at('disk')), '../..'), { recursive: true })
  for (const command of commands('running.jsonl')) await expectNamed(command)
  expect((await joineryHere(['verify', '--store', store])).stdout).not.toContain(other)
  await server.stop()
  // A start without --files makes the store forget its place.
  await (await serve(['--store', store])).stop()
  const copying = ['copy-files', '--from', store, '--to', `folder:${at('copy')}`]
  for (const command of [...commands('stopped.jsonl'), copying]) await expectNamed(command)
  expect(JSON.parse((await joineryHere(['claim-files', '--store', store, '--json'])).stdout)).toMatchObject({
    givenUp: 1,
  })
  for (const command of commands('after.jsonl')) expect(await joineryHere(command)).toMatchObject({ code: 0 })
})

test('a backup leaves out the files that are held for a deleted document', async () => {
  const { at, store, server } = await start()
  expect((await fetch(`${server.url}/v1/docs/plan`, { method: 'DELETE', headers })).ok).toBe(true)
  expect(await joineryHere(['backup', '--store', store, at('night.jsonl')])).toMatchObject({ code: 0 })
  expect(readFileSync(at('night.jsonl'), 'utf8')).not.toContain(PIECE)
})

test('a backup has the files that a restored store serves, although the original deleted them later', async () => {
  const { at, store, files, server } = await start()
  await joineryHere(['backup', '--store', store, '--no-files', at('monday.jsonl')])
  await fetch(`${server.url}/v1/docs/plan`, { method: 'DELETE', headers })
  await expect.poll(() => readFileSync(recordIn(at('disk')), 'utf8')).toContain('deletedMs')
  const restored = `sqlite:${at('restored.sqlite')}`
  await joineryHere(['restore', at('monday.jsonl'), '--store', restored, '--as-of-backup'])
  await joineryHere(['copy-files', '--from', files, '--to', restored])
  expect(await joineryHere(['backup', '--store', restored, at('stopped.jsonl')])).toMatchObject({ code: 0 })
  const { url } = await serve(['--store', restored])
  expect(await (await fetch(`${url}/v1/docs/plan/files/${hash}`, { headers })).text()).toBe('signed')
  expect(await joineryHere(['backup', '--store', restored, at('running.jsonl')])).toMatchObject({ code: 0 })
  for (const name of ['stopped.jsonl', 'running.jsonl']) expect(readFileSync(at(name), 'utf8')).toContain(PIECE)
})

async function createAgain(url: string): Promise<void> {
  const [plan, body] = [`${url}/v1/docs/plan`, JSON.stringify({ type: 'lww', value: hash })]
  await fetch(plan, { method: 'DELETE', headers })
  await fetch(plan, { method: 'PUT', headers: { ...headers, 'Content-Type': 'application/json' }, body })
  await fetch(`${plan}/files/${hash}`, { method: 'PUT', headers, body: 'signed' })
}

const recordIn = (place: string): string => join(pieceIn(place), '../record')

/** As `cp -r` does, which does not preserve times. */
function touchRecord(place: string): void {
  const later = new Date(Date.now() + 60_000)
  utimesSync(recordIn(place), later, later)
}

test('a copy whose times were reset gets the record of a file that was added again', async () => {
  const { at, files, server } = await start()
  const copying = ['copy-files', '--from', files, '--to', `folder:${at('copy')}`]
  await joineryHere(copying)
  await createAgain(server.url)
  await server.stop()
  touchRecord(at('copy'))
  expect(await joineryHere(copying)).toMatchObject({ code: 0 })
  const { incarnation } = JSON.parse(readFileSync(recordIn(at('disk')), 'utf8'))
  expect(readFileSync(recordIn(at('copy')), 'utf8')).toContain(incarnation)
})

test('an older archive or copy does not end a file that was added again', async () => {
  const { at, store, files, server } = await start()
  await joineryHere(['backup', '--store', store, at('monday.jsonl')])
  await joineryHere(['copy-files', '--from', files, '--to', `folder:${at('monday')}`])
  await createAgain(server.url)
  await server.stop()
  touchRecord(at('monday'))
  const importing = ['import', at('monday.jsonl'), '--store', store, '--existing', 'skip']
  for (const command of [['copy-files', '--from', `folder:${at('monday')}`, '--to', files], importing]) {
    expect(await joineryHere(command)).toMatchObject({ code: 0 })
  }
  const { url } = await serve(['--store', store, '--files', files])
  expect(await (await fetch(`${url}/v1/docs/plan/files/${hash}`, { headers })).text()).toBe('signed')
})

test.each([
  ['damaged', '-6'],
  ['missing', 'record'],
])('a store that is filled from one with a %s file still misses it', async (reason, ending) => {
  const { at, store, server } = await start()
  await server.stop()
  const names = readdirSync(at('disk'), { recursive: true }) as string[]
  const path = at(`disk/${names.find((name) => name.includes(hash) && name.endsWith(ending))}`)
  if (reason === 'damaged') writeFileSync(path, 'forged')
  else rmSync(path)
  expect(await joineryHere(['backup', '--store', store, at('night.jsonl')])).toMatchObject({ code: 3 })
  const named = `Left out the ${reason} file ${hash} of "plan" of "acme".`
  for (const [command, code, said] of [
    [['restore', at('night.jsonl'), '--store'], 0, named],
    [['import', at('night.jsonl'), '--store'], 0, named],
    [['migrate', '--from', store, '--to'], 3, hash],
  ] as const) {
    const to = `sqlite:${at(`${command[0]}.sqlite`)}`
    expect(await joineryHere([...command, to])).toMatchObject({ code, stderr: expect.stringContaining(said) })
    expect(await joineryHere(['verify', '--store', to])).toMatchObject({
      code: 3,
      stdout: expect.stringContaining(hash),
    })
  }
})

test('an import gives no files to an unrelated document with the same id', async () => {
  const { at, store } = await start()
  await joineryHere(['export', '--store', store, at('plan.jsonl')])
  const other = ['--store', `sqlite:${at('other.sqlite')}`]
  const first = await serve(other)
  const json = { ...headers, 'Content-Type': 'application/json' }
  await fetch(`${first.url}/v1/docs/plan`, { method: 'PUT', headers: json, body: '{"type":"lww","value":1}' })
  await first.stop()
  expect(await joineryHere(['import', at('plan.jsonl'), ...other, '--existing', 'skip'])).toMatchObject({ code: 0 })
  const { url } = await serve(other)
  expect((await fetch(`${url}/v1/docs/plan/files/${hash}`, { headers })).status).toBe(404)
})

test('a copy of a store does not take over the folder that its link leads to', async () => {
  const { at, store, server } = await start()
  await server.stop()
  for (const name of ['app', 'copy']) symlinkSync(at('disk'), at(`${name}.sqlite.files`))
  await (await serve(['--store', store])).stop()
  writeFileSync(at('copy.sqlite'), readFileSync(at('app.sqlite')))
  const copy = await serve(['--store', `sqlite:${at('copy.sqlite')}`])
  await expect.poll(() => copy.stderr()).toContain('belongs to another store')
})

test('a restored store owns a new place, and the old one after claim-files', async () => {
  const { at, store, files, server } = await start()
  await joineryHere(['backup', '--store', store, at('night.jsonl')])
  await server.stop()
  const elsewhere = ['--store', `sqlite:${at('elsewhere.sqlite')}`]
  expect((await joineryHere(['restore', at('night.jsonl'), ...elsewhere])).stderr).not.toContain('claim-files')
  expect(JSON.parse((await joineryHere(['claim-files', ...elsewhere, '--json'])).stdout)).toMatchObject({ replaced: 0 })

  const same = ['--store', `sqlite:${at('same.sqlite')}`, '--files', files]
  expect((await joineryHere(['restore', at('night.jsonl'), ...same])).stderr).toContain('joinery claim-files')
  const restored = await serve([...same, '--keep-files', '0'])
  await expect.poll(() => restored.stderr()).toContain('belongs to another store')
  expect(await paused(restored.url)).toBe('1')
  expect(await (await fetch(`${restored.url}/v1/docs/plan/files/${hash}`, { headers })).text()).toBe('signed')
  expect(JSON.parse((await joineryHere(['claim-files', ...same, '--json'])).stdout)).toMatchObject({ replaced: 1 })
  await fetch(`${restored.url}/v1/docs/plan`, { method: 'DELETE', headers })
  await expect.poll(() => restored.stderr()).toContain('removing a file')
})

test.each([
  [403, 'InvalidAccessKeyId'],
  [404, 'NoSuchBucket'],
])('a server does not start with a bucket that answers %i %s', async (status, s3Code) => {
  const bucket = createServer((_, response) => response.writeHead(status).end(`<Code>${s3Code}</Code>`))
  await once(bucket.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void bucket.close().closeAllConnections())
  const files = `s3://files?endpoint=http://127.0.0.1:${(bucket.address() as AddressInfo).port}`
  const key = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' }
  const { code, stderr } = await joineryHere(
    ['serve', '--addr', '127.0.0.1:0', '--store', 'memory:', '--files', files],
    key,
  )
  expect([code, stderr]).toEqual([1, expect.stringContaining(`the bucket "files" returned ${status} ${s3Code}`)])
})

const served = async (url: string): Promise<number> =>
  (await fetch(`${url}/v1/docs/plan/files/${hash}`, { headers })).status

test('a restore or migration into the place of a running store does not end its files', async () => {
  const { at, store, files, server } = await start()
  await joineryHere(['backup', '--store', store, at('monday.jsonl')])
  await createAgain(server.url)
  const [first, second, third] = ['first', 'second', 'third'].map((name) => `sqlite:${at(`${name}.sqlite`)}`)
  await joineryHere(['restore', at('monday.jsonl'), '--store', first!])
  // The record of the older incarnation is now the one that was written last.
  const restored = await serve(['--store', first!])
  await fetch(`${restored.url}/v1/docs/plan/files/${hash}`, { method: 'PUT', headers, body: 'signed' })
  await restored.stop()
  for (const command of [
    ['restore', at('monday.jsonl'), '--store', second!, '--files', files],
    ['migrate', '--from', first!, '--to', third!, '--files', files],
    ['copy-files', '--from', first!, '--to', files],
  ]) {
    expect(await joineryHere(command)).toMatchObject({ code: 0 })
    expect(await served(server.url), command[0]).toBe(200)
  }
})

test('a file whose record was replaced by an older one is named', async () => {
  const { at, store, server } = await start()
  const older = readFileSync(recordIn(at('disk')))
  await createAgain(server.url)
  writeFileSync(recordIn(at('disk')), older)
  for (const command of [['verify'], ['backup', at('night.jsonl')]]) {
    const { code, stdout, stderr } = await joineryHere([...command, '--store', store])
    expect([code, stdout + stderr]).toEqual([3, expect.stringContaining(hash)])
  }
})

test('the loss of a file is noticed from the moment that a store was restored, imported or migrated', async () => {
  const { at, store, server } = await start()
  await joineryHere(['backup', '--store', store, at('night.jsonl')])
  await server.stop()
  for (const command of [
    ['restore', at('night.jsonl'), '--store'],
    ['import', at('night.jsonl'), '--store'],
    ['migrate', '--from', store, '--to'],
  ]) {
    const path = at(`${command[0]}.sqlite`)
    expect(await joineryHere([...command, `sqlite:${path}`])).toMatchObject({ code: 0 })
    rmSync(join(pieceIn(`${path}.files`), '..'), { recursive: true })
    expect(await joineryHere(['verify', '--store', `sqlite:${path}`]), command[0]).toMatchObject({ code: 3 })
  }
})
