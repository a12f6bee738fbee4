/** Renames the dots in extensions, for `branches.ts`. */
import { dotActor, packDot } from '../causality/dot.ts'
import { hasExtension } from '../kernel/parts.ts'
import { firstWhere } from '../lists.ts'
import { copyWrites } from '../renaming/bodies.ts'
import { type Copying, type Extensions, readers, writeContent } from '../renaming/sequences.ts'
import { type Order, receivedOrder } from './elements.ts'
import { readRows, writeRows } from './mark-codec.ts'
import { clip, EXPIRY } from './marks.ts'
import { markedRuns, toRows } from './state-rows.ts'

export const extensions: Extensions = {
  copyMap(it) {
    while (hasExtension(it.input)) {
      it.out.writer.byte(it.input.reader.byte())
      copyWrites(it)
    }
  },
  copyList: (it, tag, sequence, moves) => copyMarks(it, tag, receivedOrder(sequence, moves)),
}

/** Like the totals of counters, counts move only with an actor's entire history. */
function copyMarks({ input, out, rename }: Copying, tag: number, renamed: Order): void {
  const rows = readRows(input, (count) => readers[tag]?.(input, count) ?? []).flatMap((row) => {
    const { first, count, mark } = row
    const counts = new Map(
      Array.from(mark.counts, ([actor, each]) => [
        actor === EXPIRY ? actor : dotActor(rename(packDot(actor, 1))),
        each,
      ]),
    )
    const kept = firstWhere(count, (i) => rename(first + i) !== first + i)
    return [
      { first, count: kept },
      { first: first + kept, count: count - kept },
    ]
      .filter((part) => part.count > 0)
      .map((part) => ({ ...clip(row, part), first: rename(part.first), mark: { ...mark, counts } }))
  })
  writeRows(
    out,
    toRows(
      out,
      renamed,
      markedRuns(renamed, rows).sort((a, b) => a.first - b.first),
    ),
    true,
    (content) => writeContent(out, typeof content === 'string', [content]),
  )
}
