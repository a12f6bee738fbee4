/**
 * Checks the parts of its tables that LevelDB is about to read. LevelDB compares no checksum, and its binding cannot make it: with a
 * damaged filter, index or block it misses a key and returns an older value, or aborts the process.
 */
import { readFile } from 'node:fs/promises'
import { basename } from 'node:path'
import { crc32 } from 'node:zlib'
import { DamagedStoreError, type StoreError } from '@joinery/sync'
import { firstIndex } from '../common/first-index.ts'
import { possibleLoss } from '../common/loss.ts'
import type { TableFile } from './files/manifest.ts'
import { readPart } from './files/read-part.ts'
import { isWholeBlock, isWholeTable, type Layout, type Place, readLayout } from './files/table.ts'
import type { KeyRange } from './keys.ts'
import { LiveTables, type Run } from './live-tables.ts'

/** The checks of one call or one batch, which reads no part of a file twice. They throw `DamagedStoreError`. */
export interface Check {
  key(key: string): void
  /** At most `blocksMax` blocks of each run. Includes the block behind the range, where an iterator stops. */
  range(range: KeyRange, blocksMax?: number): void
  /** Call it when a key has been stored. LevelDB then reads it from memory, until it makes its next table. */
  stored(key: string): void
}

/** The CRC-32 of a part that was found intact. It is much faster to compute here than LevelDB's own checksum. */
interface Part extends Place {
  sum?: number
}

interface KnownLayout {
  readonly tail: Part
  readonly blocks: readonly (Part & Layout['blocks'][number])[]
}

interface State {
  readonly runs: readonly Run[]
  /** Keys that were stored since the tables last changed. */
  readonly inMemory: Set<string>
}

/** Most parts fit into this buffer, so that checking them allocates nothing. */
const SCRATCH_BYTES = 1_048_576

export class TableGuard {
  readonly #tables: LiveTables
  readonly #layoutsMax: number
  /** By the number of the table, the most recently used last. */
  readonly #layouts = new Map<number, KnownLayout>()
  #state: State | undefined
  readonly #scratch = new Uint8Array(SCRATCH_BYTES)
  readonly #loss = possibleLoss()
  /** Once damage is found, nothing is read or written: either could make LevelDB merge the table, and hide the damage. */
  #damage: DamagedStoreError | undefined
  /** Resolves with the first damage. */
  readonly damaged: Promise<StoreError> = this.#loss.lost

  constructor(directory: string, limits: { readonly openFilesMax: number }) {
    this.#tables = new LiveTables(directory)
    this.#layoutsMax = limits.openFilesMax
  }

  get damage(): DamagedStoreError | undefined {
    return this.#damage
  }

  begin(): Check {
    const checked = new Set<Part>()
    let state: State | undefined
    return {
      key: (key) => {
        if (this.#damage) throw this.#damage
        state ??= this.#currentState()
        if (state.inMemory.has(key)) return
        const at = inByteOrder(key)
        for (const run of state.runs) this.#checkKey(run, at, checked)
      },
      range: ({ gte, lt }, blocksMax = Number.POSITIVE_INFINITY) => {
        if (this.#damage) throw this.#damage
        const range = { gte: inByteOrder(gte), lt: inByteOrder(lt) }
        for (const run of this.#tables.runs()) this.#checkRange(run, range, blocksMax, checked)
      },
      stored: (key) => void state?.inMemory.add(key),
    }
  }

  /** Checks every table, one per turn of the event loop. */
  async checkAll(onProgress?: () => void): Promise<void> {
    for (const table of this.#tables.runs().flat()) {
      if (this.#damage) break
      const file = await readFile(this.#tables.pathOf(table)).catch((error) => this.#requireMerged(table, error))
      if (file && !(file.length === table.size && isWholeTable(file))) this.#fail(table)
      onProgress?.()
    }
    if (this.#damage) throw this.#damage
  }

  #currentState(): State {
    const runs = this.#tables.runs()
    if (runs !== this.#state?.runs) this.#state = { runs, inMemory: new Set() }
    return this.#state
  }

  #checkKey(run: Run, key: string, checked: Set<Part>): void {
    const table = run[firstIndex(run, ({ last }) => last < key)]
    if (table === undefined || table.first > key) return
    // The versions of a key may continue in the next block.
    for (const bound of this.#checkBlocks(run, key, checked)) if (bound > key) return
  }

  #checkRange(run: Run, { gte, lt }: KeyRange, blocksMax: number, checked: Set<Part>): void {
    let left = blocksMax
    for (const bound of this.#checkBlocks(run, gte, checked)) {
      left = bound >= lt ? Math.min(left - 1, 1) : left - 1
      if (left <= 0) return
    }
  }

  /** Checks one block after the other, from the first that may have a key, and yields their upper bounds. */
  *#checkBlocks(run: Run, from: string, checked: Set<Part>): Iterable<string> {
    for (let index = firstIndex(run, ({ last }) => last < from); index < run.length; index += 1) {
      const table = run[index]!
      try {
        const { tail, blocks } = this.#layoutOf(table)
        this.#checkPart(table, tail, checked)
        for (let at = firstIndex(blocks, ({ bound }) => bound < from); at < blocks.length; at += 1) {
          this.#checkPart(table, blocks[at]!, checked)
          yield blocks[at]!.bound
        }
      } catch (error) {
        this.#requireMerged(table, error)
      }
    }
  }

  #checkPart(table: TableFile, part: Part, checked: Set<Part>): void {
    if (checked.has(part)) return
    const bytes = readPart(this.#tables.pathOf(table), part, part.size <= SCRATCH_BYTES ? this.#scratch : undefined)
    const sum = crc32(bytes)
    if (bytes.length !== part.size || (part.sum === undefined ? !isWholeBlock(bytes) : sum !== part.sum))
      this.#fail(table)
    part.sum = sum
    checked.add(part)
  }

  #layoutOf(table: TableFile): KnownLayout {
    const layout = this.#layouts.get(table.number) ?? this.#readLayout(table)
    this.#layouts.delete(table.number)
    this.#layouts.set(table.number, layout)
    if (this.#layouts.size > this.#layoutsMax) this.#layouts.delete(this.#layouts.keys().next().value!)
    return layout
  }

  #readLayout(table: TableFile): KnownLayout {
    const path = this.#tables.pathOf(table)
    const { blocks, tail } = readLayout(table.size, (place) => readPart(path, place)) ?? this.#fail(table)
    return { blocks, tail: { ...tail, sum: crc32(readPart(path, tail)) } }
  }

  /** The only harmless failure of a read is that LevelDB has removed a table after merging it. */
  #requireMerged(table: TableFile, error: unknown): void {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    if (this.#tables.isListed(table)) this.#fail(table, 'is missing')
    this.#tables.forget(table)
  }

  #fail(table: TableFile, what = 'is not what was written'): never {
    const message = `the store is damaged: its file ${basename(this.#tables.pathOf(table))} ${what}`
    this.#damage ??= new DamagedStoreError('STORE_IO', message)
    this.#loss.lose(this.#damage)
    throw this.#damage
  }
}

/** One character per byte, as in `TableFile`, so that keys compare as they do in LevelDB. */
const inByteOrder = (key: string): string => Buffer.from(key).toString('latin1')
