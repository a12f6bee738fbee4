/** A journaled store whose database runs in the built worker. The other tests run it on their own thread. */
import { execFile } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Worker } from 'node:worker_threads'
import { DamagedRecordError, DamagedStoreError, type Store } from '@joinery/sync'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { structureOf } from '../src/common/structure.ts'
import { openJournaledStore } from '../src/sqlite/journal/journaled-store.ts'
import { sqliteStore } from '../src/sqlite.ts'
import { testStore } from '../src/testing.ts'
import { change, changesOf, doc, write } from './store-helpers.ts'

const directory = temporaryDirectory()
const lib = new URL('../../../lib/', import.meta.url)
const WORKER = join(import.meta.dirname, '../../../lib/cli/dist/sqlite-worker.js')

const inThread = (name: string): Promise<Store> =>
  openJournaledStore({ path: join(directory, name), limits: { youngEntriesMax: 7, journalBytesMax: 16_384 } }, WORKER)

async function opened(name: string): Promise<Store> {
  const store = await inThread(name)
  onTestFinished(() => store.close())
  return store
}

testStore({
  name: 'sqlite in a thread',
  runner: { describe, test },
  open: inThread,
  supports: { persistence: true, singleOwner: true, manyOwners: 'it has one owner' },
  random: { seed: 3, runs: process.env.JOINERY_SOAK ? 200 : 3, steps: 150 },
})

test('damage keeps its class, and listings report what they skip', async () => {
  const path = join(directory, 'damaged')
  const first = await sqliteStore({ path })
  await write(first, 3)
  await first.close()
  writeFileSync(path, Buffer.from(readFileSync(path, 'latin1').replaceAll('change 2', 'change X'), 'latin1'))

  const store = await opened('damaged')
  await expect(changesOf(store)).rejects.toBeInstanceOf(DamagedRecordError)
  const onDamaged = vi.fn()
  expect(await store.log(doc, { after: 0, limit: 9, onDamaged })).toMatchObject([{ version: 1 }, { version: 3 }])
  expect(onDamaged).toHaveBeenCalledWith(expect.objectContaining({ record: { type: 'change', ...doc } }))
  expect(await structureOf(store)?.headless()).toEqual([])
  await store.close()

  writeFileSync(path, '')
  await expect(inThread('damaged')).rejects.toBeInstanceOf(DamagedStoreError)
})

test('warnings reach the process', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  writeFileSync(join(directory, 'diary.journal'), 'Dear diary')
  await write(await opened('diary'), 3)
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('is not a journal'), 'Warning')
})

test('if the thread ends, the store is lost, and its next owner finds every acknowledged commit', async () => {
  const worker = new Promise<Worker>((resolve) => process.once('worker', resolve))
  const store = await inThread('ended')
  await write(store, 5)
  await (await worker).terminate()
  expect(await store.lost).toMatchObject({ code: 'STORE_IO' })
  await expect(store.commit(change(doc, 5))).rejects.toMatchObject({ code: 'STORE_IO' })
  await store.close()
  const again = await opened('ended')
  expect(again.identity).toEqual({ storeId: store.identity.storeId, continuous: true })
  expect(await changesOf(again)).toHaveLength(5)
})

test('a store whose files are deleted has a stand-in', async () => {
  const store = await opened('gone')
  rmSync(join(directory, 'gone-wal'))
  await expect(store.setValue('a', 'b')).rejects.toMatchObject({ code: 'STORE_GONE' })
  expect(store.standIn?.()).toBeDefined()
})

test('the library starts its own thread, which keeps no process alive and empties the journal at exit', async () => {
  const path = join(directory, 'left open')
  const program = `
    import { sqliteStore } from '${new URL('storage/dist/sqlite.js', lib)}'
    process.on('worker', () => console.log('thread'))
    const store = await sqliteStore({ path: ${JSON.stringify(path)}, journal: true })
    const commit = { key: ${JSON.stringify(doc)}, incarnation: 'life', entries: [{ change: Uint8Array.of(1), attributes: '' }] }
    await store.commit({ ...commit, kind: 'begin', expectedVersion: 0 })
    await store.commit({ ...commit, kind: 'append', expectedVersion: 1 })`
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program])
  expect(stdout).toBe('thread\n')
  expect(existsSync(`${path}.journal`)).toBe(false)
  expect(await changesOf(await opened('left open'))).toHaveLength(2)
})

test('a process that exits while its thread is in SQLite keeps its exit code', async () => {
  const program = `
    import { sqliteStore } from '${new URL('storage/dist/sqlite.js', lib)}'
    const store = await sqliteStore({ path: ${JSON.stringify(join(directory, 'exit'))}, journal: true })
    // Timed: a thread that is late with an answer is busy.
    const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
    const entries = Array.from({ length: 2000 }, () => ({ change: new Uint8Array(100), attributes: '' }))
    const commit = (id) => store.commit({ key: { tenant: 't', id }, incarnation: 'life', entries, kind: 'begin', expectedVersion: 0 })
    const commits = Array.from({ length: 30 }, (_, i) => commit(String(i)))
    // The first group is acknowledged after its flush. The thread then begins the second, and does not answer.
    await commits[0]
    const last = Promise.all(commits).then(() => false)
    while (await Promise.race([last, store.value('a').then(() => true), pause(20)]));
    process.exit(7)`
  const exiting = promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program])
  await expect(exiting).rejects.toMatchObject({ code: 7, stderr: '' })
})
