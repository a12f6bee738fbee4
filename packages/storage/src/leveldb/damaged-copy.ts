/**
 * Builds a new database from every intact block and batch of a damaged one. Sequence numbers order the writes, so
 * neither `CURRENT` nor the manifest is needed. LevelDB's own repair would treat damaged blocks as valid data.
 */
import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { DamagedStoreError } from '@joinery/sync'
import { type DamagedCopy, inTemporaryDirectory, nothingReadable } from '../common/damaged-copy.ts'
import { isCaughtUp } from '../common/fence.ts'
import { newStoreId } from '../common/random.ts'
import { type Database, openDatabase, requireUnlocked } from './database.ts'
import { logWrites } from './files/batches.ts'
import { readManifest } from './files/manifest.ts'
import { tableWrites } from './files/table.ts'
import type { LevelWrite } from './files/write.ts'
import { inspectFiles, LOG, TABLE } from './inspect.ts'
import { markKey, sequenceKey } from './keys.ts'
import { DATABASE, type OpenOptions } from './open.ts'
import { markOutdatedHeads } from './outdated-heads.ts'
import { decodeStore } from './records.ts'
import { storeOver } from './store.ts'
import { TableGuard } from './table-guard.ts'
import { watchFiles } from './watch-files.ts'

export function openDamagedCopy(path: string): Promise<DamagedCopy> {
  return inTemporaryDirectory(async (directory) => {
    let isCurrent = false
    const open = async ({ limits, random }: OpenOptions) => {
      const database = await openDatabase({ path: directory, limits })
      try {
        const isWhole = await copyReadable(join(path, DATABASE), database)
        const stored = await database.get(markKey)
        const mark = stored
          ? decodeStore(stored)
          : { storeId: newStoreId(random), token: new Uint8Array(0), transactions: 0, lastPosition: 0 }
        isCurrent = isWhole && isCaughtUp(join(path, 'fence'), mark)
        const identity = { storeId: mark.storeId, continuous: false }
        // The copy is never reopened, so it needs no fence file to detect restores.
        const established = { identity, mark, fence: { advance() {}, close() {} } }
        const tables = new TableGuard(directory, limits)
        await markOutdatedHeads({ database, tables, limits })
        const counters = { lastPosition: mark.lastPosition }
        return { database, tables, established, counters, driveCache: undefined, findGone: watchFiles(directory) }
      } catch (error) {
        await database.close()
        throw error
      }
    }
    const store = await storeOver(open, { path })
    return { store, isCurrent }
  })
}

/** Copies all readable writes. Returns whether every table and log in the manifest was present and intact. */
async function copyReadable(path: string, copy: Database): Promise<boolean> {
  if (!existsSync(path)) throw nothingReadable()
  await requireUnlocked(path)
  const names = await readdir(path)
  const whole = await wholeFiles(path, names)
  let isEmpty = true
  for (const name of whole ?? names) {
    const writesOf = LOG.test(name) ? logWrites : TABLE.test(name) ? tableWrites : undefined
    for (const writes of writesOf?.(await readFile(join(path, name))) ?? []) {
      await keepNewest(copy, writes)
      isEmpty = false
    }
  }
  if (isEmpty) throw nothingReadable()
  return whole !== undefined
}

/** Returns the files in the newest manifest, if all are intact. Unlisted files may hold deleted values. */
async function wholeFiles(path: string, names: readonly string[]): Promise<string[] | undefined> {
  const manifests = names.filter((name) => /^MANIFEST-\d+$/.test(name))
  const newest = manifests.toSorted((a, b) => a.length - b.length || a.localeCompare(b)).at(-1)
  const manifest = newest === undefined ? undefined : readManifest(await readFile(join(path, newest)))
  if (manifest === undefined || manifest.log === 0) return undefined
  try {
    await inspectFiles(manifest, { path, names, limits: { checkedBytesMax: Infinity } })
  } catch (error) {
    if (error instanceof DamagedStoreError) return undefined
    throw error
  }
  return names.filter(
    (name) => manifest.tables.has(Number(TABLE.exec(name)?.[1])) || Number(LOG.exec(name)?.[1]) >= manifest.log,
  )
}

/** Keeps the newest write to each key. Sequence numbers are tracked on disk, as they may not fit in memory. */
async function keepNewest(copy: Database, writes: readonly LevelWrite[]): Promise<void> {
  const batch = copy.batch()
  for (const { key: bytes, sequence, value } of writes.toSorted((a, b) => a.sequence - b.sequence)) {
    const key = Buffer.from(bytes).toString()
    const newest = copy.getSync(sequenceKey(key))
    if (newest !== undefined && Number(Buffer.from(newest).toString()) >= sequence) continue
    batch.put(sequenceKey(key), Buffer.from(String(sequence)))
    if (value === undefined) batch.del(key)
    else batch.put(key, value)
  }
  await batch.write()
}
