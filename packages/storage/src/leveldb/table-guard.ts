/**
 * Verifies the table blocks that LevelDB is about to read, because its Node binding cannot enable checksum checks. A
 * damaged filter, index or block can make LevelDB miss a key, return an older value, or crash the process.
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

/** Verifies blocks for one call or batch, each block at most once. Throws `DamagedStoreError`. */
export interface Check {
  key(key: string): void
  /**
   * Verifies up to `blocksMax` blocks per sorted run. Includes the block after the range, which iterators also read.
   */
  range(range: KeyRange, blocksMax?: number): void
  /** Records that a key has been written. LevelDB serves the key from memory until the next table is created. */
  stored(key: string): void
}

/** A byte range. Once verified, it is rechecked by CRC-32, which is much faster than LevelDB's checksum. */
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

/** The size of a reusable read buffer. Most blocks fit in it, so checking them allocates nothing. */
const SCRATCH_BYTES = 1_048_576

export class TableGuard {
  readonly #tables: LiveTables
  readonly #layoutsMax: number
  /** An LRU cache of table layouts by table number, with the most recently used last. */
  readonly #layouts = new Map<number, KnownLayout>()
  #state: State | undefined
  readonly #scratch = new Uint8Array(SCRATCH_BYTES)
  readonly #loss = possibleLoss()
  /** The first corruption found. Once set, reads and writes fail, as they could trigger a compaction that hides it. */
  #damage: DamagedStoreError | undefined
  /** Resolves with the error when damage is first detected. */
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
      range: ({ gte, lt }, blocksMax = Infinity) => {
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
    // Older versions of the same key may spill into the next block, so check that block too.
    for (const bound of this.#checkBlocks(run, key, checked)) if (bound > key) return
  }

  #checkRange(run: Run, { gte, lt }: KeyRange, blocksMax: number, checked: Set<Part>): void {
    let left = blocksMax
    for (const bound of this.#checkBlocks(run, gte, checked)) {
      left = bound >= lt ? Math.min(left - 1, 1) : left - 1
      if (left <= 0) return
    }
  }

  /** Verifies blocks in order, starting at the first that may contain `from`, and yields their upper bounds. */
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

  /** Handles an error from reading a table. Throws unless LevelDB has compacted the table and deleted its file. */
  #requireMerged(table: TableFile, error: unknown): void {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    if (this.#tables.isListed(table)) this.#fail(table, 'is missing')
    this.#tables.forget(table)
  }

  #fail(table: TableFile, what = 'is corrupt'): never {
    const message = `the store is damaged: file ${basename(this.#tables.pathOf(table))} ${what}`
    this.#damage ??= new DamagedStoreError('STORE_IO', message)
    this.#loss.lose(this.#damage)
    throw this.#damage
  }
}

/** Encodes a key with one character per byte, as in `TableFile`, so that string order matches LevelDB's order. */
const inByteOrder = (key: string): string => Buffer.from(key).toString('latin1')
