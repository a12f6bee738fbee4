/** Disjoint runs of marked ids in ascending order. An operation costs O(log n) plus the runs that it covers. */
import { dotActor } from '../causality/dot.ts'
import { firstWhere } from '../lists.ts'
import { clip, deletedOnce, endOf, isSameMark, type Mark, type MarkedRun, type Range } from './marks.ts'

/** Runs are stored in chunks, so that an insertion shifts at most this many. */
const CHUNK_RUNS_MAX = 64

/** A marked run, or a range without a mark. */
export type Piece = MarkedRun | (Range & { readonly mark?: undefined; readonly content?: undefined })

export class MarkTable {
  /** No chunk is empty. */
  readonly #chunks: MarkedRun[][] = []
  /** The bounds of the ranges from `addDeleted` that are not yet in a chunk, by deleter. */
  readonly #unsorted = new Map<number, { readonly starts: number[]; readonly ends: number[] }>()

  /** Adds the first deletion of ids whose content is not kept. O(1), because sorting waits until the table is read. */
  addDeleted(actor: number, first: number, count: number): void {
    const bounds = this.#unsorted.get(actor)
    if (bounds === undefined) this.#unsorted.set(actor, { starts: [first], ends: [first + count] })
    // Backspace extends the last range.
    else if (bounds.starts[bounds.starts.length - 1] === first + count) bounds.starts[bounds.starts.length - 1] = first
    else {
      bounds.starts.push(first)
      bounds.ends.push(first + count)
    }
  }

  set(run: MarkedRun): void {
    this.delete(run)
    this.add(run)
  }

  delete(range: Range): void {
    this.#sort()
    for (let found = this.#next(range.first); found && found.first < endOf(range); found = this.#next(range.first)) {
      this.#remove(found)
      if (found.first < range.first) this.add(clip(found, { first: 0, count: range.first }))
      if (endOf(found) > endOf(range)) this.add(clip(found, { first: endOf(range), count: found.count }))
    }
  }

  markOf(id: number): Mark | undefined {
    this.#sort()
    const run = this.#next(id)
    return run && run.first <= id ? run.mark : undefined
  }

  /** Divides a range into its marked runs and the gaps between them. */
  pieces(range: Range): Piece[] {
    this.#sort()
    const pieces: Piece[] = []
    for (let at = range.first; at < endOf(range); at = endOf(pieces.at(-1) as Piece)) {
      const run = this.#next(at)
      if (run !== undefined && run.first <= at) pieces.push(clip(run, range))
      else pieces.push({ first: at, count: Math.min(run?.first ?? endOf(range), endOf(range)) - at })
    }
    return pieces
  }

  all(): MarkedRun[] {
    this.#sort()
    // `flat` is several times slower.
    const runs: MarkedRun[] = []
    for (const chunk of this.#chunks) runs.push(...chunk)
    return runs
  }

  /** Avoids sorting if one actor has deleted all `hidden` ids: returns a run that spans those of each author. */
  spans(hidden: number): MarkedRun[] | undefined {
    const [only, other] = this.#unsorted
    if (!only || other || this.#chunks.length > 0) return undefined
    const [deleter, { starts, ends }] = only
    const byAuthor: { first: number; end: number }[] = []
    let total = 0
    for (let i = 0; i < starts.length; i += 1) {
      const first = starts[i] as number
      const end = ends[i] as number
      const span = byAuthor[dotActor(first)] ?? { first, end }
      span.first = Math.min(span.first, first)
      span.end = Math.max(span.end, end)
      byAuthor[dotActor(first)] = span
      total += end - first
    }
    if (total !== hidden) return undefined
    const mark = deletedOnce(deleter)
    return Object.values(byAuthor).map(({ first, end }) => ({ first, count: end - first, mark, content: undefined }))
  }

  /** The ranges are disjoint, so their starts and ends can be sorted separately. */
  #sort(): void {
    if (this.#unsorted.size === 0) return
    for (const [actor, bounds] of this.#unsorted) {
      const [starts, ends] = [ascending(bounds.starts), ascending(bounds.ends)]
      const mark = deletedOnce(actor)
      for (let i = 0; i < starts.length; i += 1) {
        const first = starts[i] as number
        while (i + 1 < starts.length && ends[i] === starts[i + 1]) i += 1
        this.add({ first, count: (ends[i] as number) - first, mark, content: undefined })
      }
    }
    this.#unsorted.clear()
  }

  /** The index of the first chunk with a run that ends after `id`, or that of the last chunk. */
  #chunkFor(id: number): number {
    return firstWhere(this.#chunks.length - 1, (i) => endOf(this.#chunks[i]?.at(-1) as MarkedRun) > id)
  }

  /** The run that contains `id`, or the next one. */
  #next(id: number): MarkedRun | undefined {
    const chunk = this.#chunks[this.#chunkFor(id)]
    return chunk?.[indexIn(chunk, id)]
  }

  #remove({ first }: MarkedRun): void {
    const at = this.#chunkFor(first)
    const chunk = this.#chunks[at] as MarkedRun[]
    chunk.splice(indexIn(chunk, first), 1)
    if (chunk.length === 0) this.#chunks.splice(at, 1)
  }

  /** Adds a run whose ids have no mark. */
  add(run: MarkedRun): void {
    const last = this.#chunks.at(-1)
    // Sorted runs mostly belong at the end.
    if (last && last.length < CHUNK_RUNS_MAX && endOf(last.at(-1) as MarkedRun) < run.first) {
      last.push(run)
      return
    }
    const at = this.#chunkFor(run.first)
    this.#chunks[at] ??= []
    const chunk = this.#chunks[at]
    const index = indexIn(chunk, run.first)
    const withNext = united(run, chunk[index])
    const withFormer = index > 0 && united(chunk[index - 1] as MarkedRun, run)
    if (withNext) chunk[index] = withNext
    else if (withFormer) chunk[index - 1] = withFormer
    else chunk.splice(index, 0, run)
    if (chunk.length > CHUNK_RUNS_MAX) this.#chunks.splice(at + 1, 0, chunk.splice(CHUNK_RUNS_MAX / 2))
  }
}

/** A typed array sorts faster, but is slow to allocate. */
const ascending = (ids: number[]): ArrayLike<number> =>
  ids.length < 32 ? ids.sort((a, b) => a - b) : new Float64Array(ids).sort()

const indexIn = (chunk: readonly MarkedRun[], id: number): number =>
  firstWhere(chunk.length, (i) => endOf(chunk[i] as MarkedRun) > id)

/** Combines adjacent runs without content, which each press of Backspace would otherwise add. */
function united(run: MarkedRun, next: MarkedRun | undefined): MarkedRun | undefined {
  if (endOf(run) !== next?.first || run.content !== undefined || !isSameMark(run.mark, next.mark)) return undefined
  return { first: run.first, count: run.count + next.count, mark: run.mark, content: undefined }
}
