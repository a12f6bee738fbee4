/** Tracks which tables an open LevelDB database uses by reading its manifest as it grows. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { pushTo } from '@joinery/core/internal'
import { BLOCK_BYTES, logRecords } from './files/log-file.ts'
import { applyEdit, type TableFile } from './files/manifest.ts'
import { readPart } from './files/read-part.ts'

/** Tables whose keys do not overlap, in the order of their keys. */
export type Run = readonly TableFile[]

export class LiveTables {
  readonly #directory: string
  /** The manifest's path. It is fixed, because LevelDB starts a new manifest only when opening a database. */
  readonly #manifest: string
  readonly #listed = new Map<number, TableFile>()
  /** The manifest offset just after the last edit applied. */
  #end = 0
  #runs: readonly Run[] = []

  constructor(directory: string) {
    this.#directory = directory
    this.#manifest = join(directory, readFileSync(join(directory, 'CURRENT'), 'latin1').trim())
  }

  pathOf({ number }: TableFile): string {
    return join(this.#directory, `${String(number).padStart(6, '0')}.ldb`)
  }

  /** Whether the table is still in the manifest. Once it has been compacted away, LevelDB may delete its file. */
  isListed({ number }: TableFile): boolean {
    this.#follow()
    return this.#listed.has(number)
  }

  /** Stops tracking a table whose file was deleted after a compaction. */
  forget(table: TableFile): void {
    this.#runs = this.#runs.filter(([first]) => first !== table)
  }

  runs(): readonly Run[] {
    this.#follow()
    return this.#runs
  }

  #follow(): void {
    const { size } = statSync(this.#manifest)
    if (size === this.#end) return
    const offset = this.#end - (this.#end % BLOCK_BYTES)
    const bytes = readPart(this.#manifest, { offset, size: Math.max(0, size - offset) })
    for (const record of logRecords(bytes, this.#end - offset)) {
      // Stop at an incomplete record: LevelDB is still writing it.
      if (!record.isWhole) break
      applyEdit(record.bytes, this.#listed, new Map())
      this.#end = offset + record.end
    }
    // Keep tracking compacted tables until their files are deleted, because reads in progress may use them.
    const isStillRead = (table: TableFile) => !this.#listed.has(table.number) && existsSync(this.pathOf(table))
    const replaced = this.#runs.flat().filter(isStillRead)
    this.#runs = [...runsOf(this.#listed.values()), ...replaced.map((table) => [table])]
  }
}

/** Groups tables into sorted runs: one per level, but one per table on level 0, where tables overlap. */
function runsOf(tables: Iterable<TableFile>): Run[] {
  const runs = new Map<number, TableFile[]>()
  for (const table of tables) {
    const id = table.level === 0 ? -table.number : table.level
    pushTo(runs, id, table)
  }
  return [...runs.values()].map((run) => run.sort((a, b) => (a.first < b.first || a.last < b.last ? -1 : 1)))
}
