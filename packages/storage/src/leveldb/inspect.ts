/**
 * Looks through the files of LevelDB before it opens them. LevelDB makes a new database where its file `CURRENT` is missing, passes over what
 * it cannot read of a log, compares no checksum of a table, and removes afterwards what it takes for remains.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { DamagedStoreError } from '@joinery/sync'
import { damagedLog } from './files/batches.ts'
import { type Manifest, readManifest } from './files/manifest.ts'
import { isWholeTable } from './files/table.ts'

export interface InspectOptions {
  readonly path: string
  /** What the directory has. */
  readonly names: readonly string[]
  /** A store was here: nothing is begun anew. */
  readonly wasStore: boolean
  readonly limits: { readonly checkedBytesMax: number }
}

export const LOG: RegExp = /^(\d+)\.log$/
export const TABLE: RegExp = /^(\d+)\.(?:ldb|sst)$/

/** Throws `DamagedStoreError`. */
export async function inspect(options: InspectOptions): Promise<void> {
  const { path, names, wasStore } = options
  if (!names.includes('CURRENT')) {
    // All that there is when a process was killed while it made the database.
    const isBegun = !wasStore && !names.some((name) => LOG.test(name) || TABLE.test(name))
    if (isBegun) return
    throw damaged('CURRENT', 'is missing')
  }
  const current = (await readFile(join(path, 'CURRENT'))).toString('latin1')
  const [, name = ''] = /^(MANIFEST-\d+)\n$/.exec(current) ?? []
  if (name === '') throw damaged('CURRENT', 'is not what was written')
  if (!names.includes(name)) throw damaged(name, 'is missing')
  const manifest = readManifest(await readFile(join(path, name)))
  if (manifest === undefined) throw damaged(name, 'is not what was written')
  await inspectFiles(manifest, options)
}

type Files = Omit<InspectOptions, 'wasStore'>

/** Checks the logs and tables of a manifest. Throws `DamagedStoreError`. */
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
  if (found !== undefined) throw damaged(found, 'lacks writes that were acknowledged')
}

/** The youngest first: the limit is for stores so large that to read all of one would take long. */
async function inspectTables({ tables }: Manifest, { path, names, limits }: Files): Promise<void> {
  const present = new Map(names.map((name) => [Number(TABLE.exec(name)?.[1] ?? -1), name]))
  let left = limits.checkedBytesMax
  for (const [number, { size }] of [...tables].toSorted(([a], [b]) => b - a)) {
    const name = present.get(number)
    if (name === undefined) throw damaged(`${String(number).padStart(6, '0')}.ldb`, 'is missing')
    left -= size
    if (left < 0) continue
    const bytes = await readFile(join(path, name))
    if (bytes.length !== size || !isWholeTable(bytes)) throw damaged(name, 'is not what was written')
  }
}

function damaged(name: string, what: string): DamagedStoreError {
  return new DamagedStoreError('STORE_FORMAT', `the store is damaged: its file ${name} ${what}`)
}
