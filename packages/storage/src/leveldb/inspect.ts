/**
 * Verifies LevelDB's files before it opens them. LevelDB would create a new database if `CURRENT` is missing, skip
 * unreadable log records, ignore table checksums, and then delete the files that it considers obsolete.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { DamagedStoreError } from '@joinery/sync'
import { damagedLog } from './files/batches.ts'
import { type Manifest, readManifest } from './files/manifest.ts'
import { isWholeTable } from './files/table.ts'

export interface InspectOptions {
  readonly path: string
  /** The file names in the directory. */
  readonly names: readonly string[]
  /** Whether a store existed here before, in which case a new database must not be created. */
  readonly wasStore: boolean
  readonly limits: { readonly checkedBytesMax: number }
}

export const LOG: RegExp = /^(\d+)\.log$/
export const TABLE: RegExp = /^(\d+)\.(?:ldb|sst)$/

/** Checks the `CURRENT` file, manifest, logs and tables. Throws `DamagedStoreError`. */
export async function inspect(options: InspectOptions): Promise<void> {
  const { path, names, wasStore } = options
  if (!names.includes('CURRENT')) {
    // No data files and no earlier store: the database is new, or its creation was interrupted.
    const isBegun = !wasStore && !names.some((name) => LOG.test(name) || TABLE.test(name))
    if (isBegun) return
    throw damaged('CURRENT', 'is missing')
  }
  const current = (await readFile(join(path, 'CURRENT'))).toString('latin1')
  const [, name = ''] = /^(MANIFEST-\d+)\n$/.exec(current) ?? []
  if (name === '') throw damaged('CURRENT', 'is corrupt')
  if (!names.includes(name)) throw damaged(name, 'is missing')
  const manifest = readManifest(await readFile(join(path, name)))
  if (manifest === undefined) throw damaged(name, 'is corrupt')
  await inspectFiles(manifest, options)
}

type Files = Omit<InspectOptions, 'wasStore'>

/** Checks the logs and tables listed in a manifest. Throws `DamagedStoreError`. */
export async function inspectFiles(manifest: Manifest, options: Files): Promise<void> {
  await inspectLogs(manifest, options)
  await inspectTables(manifest, options)
}

async function inspectLogs({ log, lastSequence }: Manifest, { path, names }: Files): Promise<void> {
  const numbered = names
    .map((name) => ({ name, number: Number(LOG.exec(name)?.[1] ?? -1) }))
    .filter(({ number }) => number >= log && number >= 0)
    .toSorted((a, b) => a.number - b.number)
  if (log > 0 && numbered[0]?.number !== log) throw damaged(`${String(log).padStart(6, '0')}.log`, 'is missing')
  const logs = await Promise.all(numbered.map(async ({ name }) => ({ name, bytes: await readFile(join(path, name)) })))
  const found = damagedLog(logs, lastSequence)
  if (found !== undefined) throw damaged(found, 'is missing acknowledged writes')
}

/** Verifies tables, newest first, up to `checkedBytesMax` so that large stores still open quickly. */
async function inspectTables({ tables }: Manifest, { path, names, limits }: Files): Promise<void> {
  const present = new Map(names.map((name) => [Number(TABLE.exec(name)?.[1] ?? -1), name]))
  let left = limits.checkedBytesMax
  for (const [number, { size }] of [...tables].toSorted(([a], [b]) => b - a)) {
    const name = present.get(number)
    if (name === undefined) throw damaged(`${String(number).padStart(6, '0')}.ldb`, 'is missing')
    left -= size
    if (left < 0) continue
    const bytes = await readFile(join(path, name))
    if (bytes.length !== size || !isWholeTable(bytes)) throw damaged(name, 'is corrupt')
  }
}

function damaged(name: string, what: string): DamagedStoreError {
  return new DamagedStoreError('STORE_FORMAT', `the store is damaged: file ${name} ${what}`)
}
