/** Run-length encoding of `counter@actor` element ids: 100,000 consecutively typed characters form a single run. */
import type { PackedIds } from '../outbox/records.ts'

export interface ElementId {
  readonly counter: number
  readonly actor: string
}

/** Parses a server-assigned element id. Returns undefined for any other string. */
export function parseElementId(id: string): ElementId | undefined {
  const split = id.indexOf('@')
  const counter = Number(id.slice(0, Math.max(0, split)))
  return split > 0 && Number.isSafeInteger(counter) && counter > 0 ? { counter, actor: id.slice(split + 1) } : undefined
}

export function packIds(ids: readonly string[]): readonly PackedIds[] {
  const packed: PackedIds[] = []
  let run: { first: string; counter: number; actor: string; count: number } | undefined
  const flush = (): void => {
    if (run) packed.push(run.count === 1 ? run.first : [run.first, run.count])
    run = undefined
  }
  for (const id of ids) {
    const parsed = parseElementId(id)
    if (parsed && run?.actor === parsed.actor && run.counter + run.count === parsed.counter) {
      run.count += 1
      continue
    }
    flush()
    if (!parsed) packed.push(id)
    else run = { first: id, ...parsed, count: 1 }
  }
  flush()
  return packed
}

/** Returns the ids at positions `from` (inclusive) to `to` (exclusive). O(runs). */
export function slicePacked(packed: readonly PackedIds[], from: number, to: number): PackedIds[] {
  const part: PackedIds[] = []
  let at = 0
  for (const run of packed) {
    const [first, size] = typeof run === 'string' ? [run, 1] : run
    const start = Math.max(from, at)
    const end = Math.min(to, at + size)
    if (start === at && end === at + size) part.push(run)
    else if (end > start) {
      const { counter, actor } = parseElementId(first) as ElementId
      part.push([`${counter + start - at}@${actor}`, end - start])
    }
    at += size
  }
  return part
}

export function unpackIds(packed: readonly PackedIds[]): string[] {
  const ids: string[] = []
  for (const run of packed) {
    if (typeof run === 'string') {
      ids.push(run)
      continue
    }
    const first = parseElementId(run[0]) as ElementId
    for (let i = 0; i < run[1]; i += 1) ids.push(`${first.counter + i}@${first.actor}`)
  }
  return ids
}
