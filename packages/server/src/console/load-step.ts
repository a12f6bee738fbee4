/** A sample of a server's activity over one interval. Samples can be summed to chart a long range with few points. */
import type { DocumentType } from '@joinery/sync'
import { Histogram } from './histogram.ts'

/** One server's load during a sampling interval, as JSON. Figures from several servers can be summed. */
export interface LoadPart {
  readonly startMs: number
  readonly lengthMs: number
  readonly reads: number
  readonly writes: number
  readonly failed: number
  readonly heapBytes: number
  readonly heapLimitBytes: number
  /** Histogram bucket counts. */
  readonly latency: readonly number[]
  readonly commits: readonly number[]
  readonly changes: number
  readonly merged: number
  readonly documentBytes: number
  readonly convergence: readonly number[]
}

/** Change statistics for all documents, or for one document type. */
interface Tally {
  changes: number
  merged: number
  readonly convergence: Histogram
  documentBytes: number
}

export class LoadStep {
  readonly startMs: number
  lengthMs = 0
  reads = 0
  writes = 0
  failed = 0
  heapBytes = 0
  heapLimitBytes = 0
  readonly latency: Histogram = new Histogram()
  readonly commits: Histogram = new Histogram()
  readonly #all: Tally = newTally()
  readonly #types = new Map<DocumentType, Tally>()

  constructor(startMs: number) {
    this.startMs = startMs
  }

  get types(): Iterable<DocumentType> {
    return this.#types.keys()
  }

  /** Applies `change` to the overall tally and to the tally for `type`. */
  count(type: DocumentType | undefined, change: (tally: Tally) => void): void {
    change(this.#all)
    if (type !== undefined) change(this.#tallyOf(type))
  }

  #tallyOf(type: DocumentType): Tally {
    const tally = this.#types.get(type) ?? newTally()
    this.#types.set(type, tally)
    return tally
  }

  /** Merges a later sample into this one. Memory figures are replaced instead of summed. */
  join(later: LoadStep): void {
    this.lengthMs += later.lengthMs
    this.reads += later.reads
    this.writes += later.writes
    this.failed += later.failed
    this.heapBytes = later.heapBytes
    this.heapLimitBytes = later.heapLimitBytes
    this.latency.join(later.latency)
    this.commits.join(later.commits)
    joinTally(this.#all, later.#all)
    for (const tally of this.#types.values()) tally.documentBytes = 0
    for (const [type, tally] of later.#types) joinTally(this.#tallyOf(type), tally)
  }

  /** Returns this sample as JSON for one document type, or for all types if `type` is undefined. */
  part(type: DocumentType | undefined): LoadPart {
    const { changes, merged, convergence, documentBytes } =
      type === undefined ? this.#all : (this.#types.get(type) ?? newTally())
    const { startMs, lengthMs, reads, writes, failed, heapBytes, heapLimitBytes } = this
    return {
      ...{ startMs, lengthMs, reads, writes, failed, heapBytes, heapLimitBytes },
      latency: this.latency.counts,
      commits: this.commits.counts,
      ...{ changes, merged, documentBytes },
      convergence: convergence.counts,
    }
  }
}

function newTally(): Tally {
  return { changes: 0, merged: 0, convergence: new Histogram(), documentBytes: 0 }
}

function joinTally(tally: Tally, later: Tally): void {
  tally.changes += later.changes
  tally.merged += later.merged
  tally.convergence.join(later.convergence)
  tally.documentBytes = later.documentBytes
}
