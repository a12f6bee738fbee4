/** Cuts the power of a store with a journal before each flush, and opens what may be on the disk then. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Store } from '@joinery/sync'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { type LogFile, sqliteStore } from '../src/sqlite.ts'
import { diceOf } from '../src/testing/random.ts'
import { change, changesOf } from './store-helpers.ts'

const directory = temporaryDirectory()
const SECTOR = 512
const IDS = ['a', 'b', 'c']
type Dice = ReturnType<typeof diceOf>

interface Cut {
  /** The content of each file, by its suffix. */
  readonly files: ReadonlyMap<string, Buffer>
  readonly acknowledged: ReadonlyMap<string, number>
}

/** Each sector that was written since the last flush is either old or new. */
function torn(flushed: Buffer, written: Buffer, dice: Dice): Buffer {
  const kept = dice(5)
  const content = Buffer.alloc(Math.max(flushed.length, written.length))
  flushed.copy(content)
  for (let at = 0; at < written.length; at += SECTOR) if (dice(4) < kept) written.copy(content, at, at, at + SECTOR)
  return content
}

function recordingDisk(path: string, dice: Dice) {
  const flushed = new Map<string, Buffer>()
  const acknowledged = new Map<string, number>()
  const cuts: Cut[] = []
  const flushes: string[] = []
  const read = (suffix: string) => readFileSync(path + suffix)
  function cut(): void {
    // SQLite itself flushes its log and the database in a checkpoint, and the header of a log that starts again.
    if (!flushed.get('')?.equals(read(''))) flushed.set('', read('')).set('-wal', read('-wal'))
    read('-wal').copy(flushed.get('-wal')!, 0, 0, 32)
    const files = new Map([...flushed].map(([suffix, content]) => [suffix, torn(content, read(suffix), dice)]))
    cuts.push({ files, acknowledged: new Map(acknowledged) })
  }
  function openLog(file: string): LogFile {
    const suffix = file.slice(file.lastIndexOf('store') + 'store'.length)
    flushed.set(suffix, read(suffix))
    const flush: LogFile['flush'] = (done) => {
      const content = read(suffix)
      flushes.push(suffix)
      cut()
      setImmediate(() => {
        flushed.set(suffix, content)
        done(null)
      })
    }
    return { flush, close() {} }
  }
  return { openLog, acknowledged, cuts, flushes }
}

async function opened({ files }: Cut): Promise<Store> {
  const folder = join(directory, 'cut')
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder)
  for (const [suffix, content] of files) writeFileSync(join(folder, `store${suffix}`), content)
  return await sqliteStore({ path: join(folder, 'store') })
}

const seeds = Array.from({ length: process.env.JOINERY_SOAK ? 50 : 2 }, (_, seed) => seed)

test.each(seeds)('every acknowledged commit is there, and nothing else but later ones (seed %i)', async (seed) => {
  const dice = diceOf(seed)
  const path = join(directory, `${seed}`, 'store')
  const { openLog, acknowledged, cuts, flushes } = recordingDisk(path, dice)
  const limits = { journalBytesMax: 16_384, checkpointPagesMax: 60, youngEntriesMax: 20 }
  const store = await sqliteStore({ path, journal: true, openLog, limits })
  const textsOf = (id: string) => Array.from({ length: 40 }, (_, i) => `${id} ${i} ${'x'.repeat(dice(1500))}`)
  const texts = new Map(IDS.map((id) => [id, textsOf(id)]))
  const compactions: Promise<void>[] = []
  const writers = [...texts].map(async ([id, all]) => {
    const key = { tenant: 'tenant', id }
    for (const [version, text] of all.entries()) {
      await store.commit(change(key, version, text))
      acknowledged.set(id, version + 1)
      if (dice(10) === 0) expect(await store.head(key)).toMatchObject({ version: version + 1 })
      if (dice(12) === 0) {
        const snapshot = { version, incarnation: 'life', bytes: Uint8Array.of(version), attributes: '' }
        const record = () => void acknowledged.set(`snapshot of ${id}`, version)
        if (version > 0) compactions.push(store.compact(key, snapshot, version).then(record))
      }
      if (dice(40) === 0) await store.setValue(id, text)
      if (dice(40) === 0) await expect(store.commit(change(key, 99))).rejects.toMatchObject({ code: 'STORE_CONFLICT' })
    }
  })
  await Promise.all(writers)
  await Promise.all(compactions)
  await store.close()
  expect(flushes.filter((suffix) => suffix === '.journal').length).toBeGreaterThan(flushes.length / 2)

  for (const cut of cuts) {
    const found = await opened(cut)
    expect(found.identity.missingSteps).toBeUndefined()
    for (const [id, all] of texts) {
      const key = { tenant: 'tenant', id }
      const { version = 0, compactedVersion = 0 } = (await found.head(key)) ?? {}
      expect(version).toBeGreaterThanOrEqual(cut.acknowledged.get(id) ?? 0)
      expect(compactedVersion).toBeGreaterThanOrEqual(cut.acknowledged.get(`snapshot of ${id}`) ?? 0)
      expect(await changesOf(found, key)).toEqual(all.slice(compactedVersion, version))
    }
    await found.close()
  }
})
