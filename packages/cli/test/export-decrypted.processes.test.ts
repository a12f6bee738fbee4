// Release test: starts a server and several devices for each case.
/** `joinery export --decrypt-as`, and encrypted documents in backups. */
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineSchema, list } from '@joinery/core'
import { sqliteStore } from '@joinery/storage/sqlite'
import { joineryCommand } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import { replicaOfDocument } from '../../client/src/encrypted/client-encryption.ts'
import { carrierSchema, ENVELOPES, KEYS } from '../../client/src/encrypted/content/carrier.ts'
import { documentEncryption } from '../../client/src/encrypted.ts'
import { openFiles } from '../../client/src/files.ts'
import { expectBody, ID, startDevice, startPeople, startShared, write } from '../../client/test/encrypted/support.ts'
import { command, joineryHere, serve, temporaryDirectory } from './joinery.ts'

const valuesIn = (archive: string) =>
  Object.fromEntries(
    archive
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line))
      .filter(({ kind }) => kind === 'document')
      .map(({ id, value }) => [id, value]),
  )

/** Ann has written "one", and has a recovery code. */
async function start() {
  const directory = temporaryDirectory()
  const path = (name: string) => join(directory, name)
  const store = await sqliteStore({ path: path('store') })
  const at = await startPeople({ store, files: `folder:${path('files')}` })
  const [ann, ben] = [await startDevice(at, 'ann'), await startDevice(at, 'ben')]
  await write(await ann.open(), 'one')
  const code = await ann.keys.createRecoveryCode()
  const url = `sqlite:${path('store')}`
  const args = ['export', '--store', url, '--tenant', 'acme', '--decrypt-as', 'user:ann']
  async function stop() {
    await Promise.all([ann.client.close(), ben.client.close()])
    await at.sync.close()
    await store.close()
  }
  return { at, ann, ben, code, path, url, args, stop }
}

test('decrypts what the person can read, into a private file that can be imported', async () => {
  const { ann, ben, code, path, args, stop } = await start()
  for (const id of ['plain', 'private/ben', 'private/shared']) await write(await ben.open(id), id)
  await documentEncryption(await ben.open('private/shared')).share('user:ann', { history: false })
  await documentEncryption(await ann.open('private/shared')).accept()
  await stop()
  writeFileSync(path('code'), `${code}\n`)
  const result = await joineryHere([...args, '--recovery-code-file', path('code'), path('out')])
  expect(result).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('Not decrypted: "private/ben": the person has no key for it\n'),
  })
  expect(valuesIn(readFileSync(path('out'), 'utf8'))).toStrictEqual({
    plain: { body: 'plain' },
    [ID]: { body: 'one' },
    'private/ben': undefined,
    'private/shared': { body: 'private/shared' },
  })
  expect(statSync(path('out')).mode & 0o777).toBe(0o600)
  expect(await joineryHere(['import', '--store', `sqlite:${path('to')}`, path('out')])).toMatchObject({ code: 0 })
})

test('decrypts files into a private folder, and never into the archive', async () => {
  const { ann, code, path, args, stop } = await start()
  const [doc, files] = [ann.client.open('private/album', defineSchema({ scans: list() })), openFiles(ann.client)]
  await doc.ready
  const large = randomBytes(1_500_000)
  const [small, scan] = [await files.add(doc, new File(['passport'], '../a b.txt')), await files.add(doc, large)]
  const absent = { ...small, hash: '0'.repeat(64) }
  doc.change(({ scans }) => scans.push(small, scan, absent))
  await Promise.all([doc.saved(), files.saved()])
  await stop()
  const run = (...more: string[]) =>
    joineryHere([...args, '--files', `folder:${path('files')}`, ...more], { JOINERY_RECOVERY_CODE: code })
  expect(await run(path('first'))).toMatchObject({ code: 0, stderr: expect.stringContaining('Files not decrypted: 3') })

  const result = await run('--decrypt-files-to', path('plain'), path('out'))
  expect([result.code, statSync(path('plain')).mode & 0o777]).toEqual([3, 0o700])
  for (const text of [`${absent.hash} is missing`, 'Decrypted 2 of 3 files']) expect(result.stderr).toContain(text)
  expect(readFileSync(path(`plain/${small.hash}-.._a_b.txt`), 'utf8')).toBe('passport')
  expect(readFileSync(path(`plain/${scan.hash}`)).equals(large)).toBe(true)
  expect(readFileSync(path('out'), 'utf8').includes(btoa('passport'))).toBe(false)
  expect(await run('--decrypt-files-to', path('plain'))).toMatchObject({ code: 2, stdout: '' })
})

test('reports damaged envelopes, gaps and strangers', async () => {
  const { at, ann, ben, code, args, stop } = await start()
  await write(await ben.open('private/offer'), 'offer')
  await documentEncryption(await ben.open('private/offer')).share('user:ann')
  const carrier = at.client('backend').open(ID, carrierSchema)
  await carrier.loaded
  const [first = ''] = carrier.root[ENVELOPES].keys()
  await write(await ann.open(), ' two')
  await ann.client.close()
  carrier.change((root) => root[ENVELOPES].setLww(first, 'AAAA'))
  await carrier.saved()
  await stop()
  const result = await joineryHere(args, { JOINERY_RECOVERY_CODE: code })
  expect(result.code).toBe(3)
  expect(result.stderr).toMatch(/Not decrypted: "private\/note": .*damaged.*has not arrived/)
  expect(result.stderr).toMatch(/with problems: "private\/offer": .*not a confirmed contact/)
  expect(valuesIn(result.stdout)).toStrictEqual({ [ID]: undefined, 'private/offer': { body: 'offer' } })
})

test('reports a forked key log, and shows neither branch', async () => {
  const { at, ann, code, args, stop } = await start()
  const carrierOf = (doc: object) => replicaOfDocument(doc).bridge.carrier.doc.root
  const doc = await ann.open()
  await documentEncryption(doc).share('user:ben')
  const links = carrierOf(doc)[KEYS].keys()
  const previous = links.map((key) => key.split('.')[1]).find((hash) => !links.some((key) => key.startsWith(hash!)))
  // The first entry of another log, which has no predecessor.
  const foreign = carrierOf((await startShared()).anns)[KEYS]
  const entry = foreign.getLww(foreign.keys().find((key) => key.startsWith('.'))!)
  const rival = { previous, hash: 'A'.repeat(previous!.length), entry }
  expect((await at.call('ann', 'POST', `docs/${encodeURIComponent(ID)}/keys`, rival)).status).toBe(200)
  await stop()
  const result = await joineryHere(args, { JOINERY_RECOVERY_CODE: code })
  expect(result).toMatchObject({ code: 3, stderr: expect.stringContaining('the key log is forked') })
  expect(valuesIn(result.stdout)).toStrictEqual({ [ID]: undefined })
})

test('without the right code, it writes nothing and repeats no secret', async () => {
  const { code, path, args, stop } = await start()
  await stop()
  for (const [more, given, message] of [
    [[], `${code}0`, 'not the current recovery code'],
    [[], '', 'is missing'],
    [['--recovery-code-file', code], '', 'ENOENT'],
    [['--decrypt-as', 'user:eve'], code, 'has no identity'],
    [['--decrypt-as', code], code, 'needs a tenant and a person'],
  ] as const) {
    const result = await joineryHere([...args, ...more, path('out')], { JOINERY_RECOVERY_CODE: given })
    expect(result).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) })
    expect(result.stderr).not.toContain(code)
  }
  expect(readdirSync(path('')).filter((name) => name.startsWith('out'))).toEqual([])
})

test('reads from a running server, with the code on standard input', async () => {
  const { code, url, args, stop } = await start()
  await stop()
  const server = await serve(['--store', url])
  const result = await command(process.execPath, [joineryCommand(), ...args, '--recovery-code-file', '-'], {}, code)
  expect(result.code, result.stderr).toBe(0)
  expect(valuesIn(result.stdout)).toEqual({ [ID]: { body: 'one' } })
  expect(await server.stop()).toBe(0)
})

test('after a backup and a restore, the code still decrypts and unlocks a new device', async () => {
  const { code, path, url, args, stop } = await start()
  await stop()
  const restored = ['--store', `sqlite:${path('to')}`]
  expect(await joineryHere(['backup', '--store', url, path('backup')])).toMatchObject({ code: 0 })
  expect(await joineryHere(['restore', '--as-of-backup', ...restored, path('backup')])).toMatchObject({ code: 0 })
  const { stdout } = await joineryHere([...args, ...restored], { JOINERY_RECOVERY_CODE: code })
  expect(valuesIn(stdout)).toEqual({ [ID]: { body: 'one' } })
  const store = await sqliteStore({ path: path('to') })
  onTestFinished(() => store.close())
  const phone = await startDevice(await startPeople({ store }), 'ann')
  await phone.keys.recover(code)
  await expectBody(await phone.open(), 'one')
})
