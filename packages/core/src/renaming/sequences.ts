/** Renames the ids of lists and texts. Siblings are ordered by actor, so the order of the content may change. */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { readWtf8, writeWtf8 } from '../codec/wtf8.ts'
import type { Decoder, Encoder } from '../kernel/codec.ts'
import { dotOrder } from '../kernel/dots.ts'
import { type Item, readItems, writeItem } from '../kernel/lists/items.ts'
import type { Move } from '../kernel/lists/moves.ts'
import { inDocument, loadRuns, readPart } from '../kernel/lists/run-block.ts'
import { firstDot, type Run, sliceRun, writeColumns } from '../kernel/lists/runs.ts'
import { firstWhere } from '../lists.ts'
import { RunColumns } from '../sequence/run-columns.ts'
import type { Sequence } from '../sequence/sequence.ts'
import * as tags from '../types/tag-numbers.ts'

/** The context for copying a snapshot with renamed dots. */
export interface Copying {
  readonly input: Decoder
  readonly out: Encoder
  readonly rename: (dot: number) => number
  readonly extensions: Extensions
}

/** Copies what a later format appends to a body. */
export interface Extensions {
  copyMap(it: Copying): void
  /** `sequence` and `moves` have been renamed. */
  copyList(it: Copying, tag: number, sequence: Sequence, moves: readonly Move[]): void
}

type Content = string | readonly Item[]

/** The content decoder for each sequence type. A tree's sequence holds only positions, so it has no content. */
export const readers: Readonly<Record<number, (input: Pick<Decoder, 'reader'>, count: number) => Content>> = {
  [tags.text]: readText,
  [tags.rga]: readList,
  [tags.tree]: () => [],
}

/** Returns the renamed sequence, unless it is empty. */
export function copySequence(it: Copying, tag: number): Sequence | undefined {
  const { input, out } = it
  const part = readPart(input, readers[tag] ?? readList)
  let renamed: Sequence | undefined
  if (part === undefined) out.writer.byte(0)
  else {
    const runs = inDocument(loadRuns(input, part.runs), undefined).flatMap(({ run }) => renameRun(it, run))
    renamed = writeRuns(it, runs, part.content)
  }
  // A sequence in a document never has pending ids, so both counts must be zero.
  if (input.reader.byte() + input.reader.byte() > 0) input.reader.invalid('unknown id')
  out.writer.byte(0)
  out.writer.byte(0)
  return renamed
}

function readText({ reader }: Pick<Decoder, 'reader'>): Content {
  return reader.string(Number.MAX_SAFE_INTEGER, readWtf8)
}

function readList({ reader }: Pick<Decoder, 'reader'>, count: number): Content {
  return readItems(reader, count)
}

/** Returns a run with its new ids, split in two if only its end is renamed. */
function renameRun({ rename }: Copying, run: Run): Run[] {
  const { actor, counter, count } = run
  const isApart = (i: number): boolean => dotActor(rename(packDot(actor, counter + i))) !== actor
  const kept = firstWhere(count, isApart)
  const parts = kept === 0 || kept === count ? [run] : [sliceRun(run, 0, kept), sliceRun(run, kept, count)]
  return parts.map((part) => {
    const { parentActor, parentCounter, side } = part.placement
    const parent = parentActor < 0 ? undefined : rename(packDot(parentActor, parentCounter))
    const placement =
      parent === undefined ? part.placement : { parentActor: dotActor(parent), parentCounter: dotCounter(parent), side }
    return { ...part, actor: dotActor(rename(firstDot(part))), placement }
  })
}

function writeRuns({ input, out }: Copying, runs: readonly Run[], content: Content): Sequence {
  const order = dotOrder(out)
  const columns = new RunColumns()
  for (const run of [...runs].sort((a, b) => order(firstDot(a), firstDot(b)))) {
    const { parentActor, parentCounter, side } = run.placement
    columns.add(run.actor, run.counter, run.count, run.deleted, parentActor, parentCounter, side)
  }
  out.writer.varint(columns.shown + 1)
  const byDot = [...runs].sort((a, b) => firstDot(a) - firstDot(b))
  const sequence = loadRuns(input, columns)
  const pieces = inDocument(sequence, undefined).flatMap(({ run }) => piecesOf(run, byDot, content))
  writeContent(out, typeof content === 'string', pieces)
  writeColumns(out, columns)
  return sequence
}

/** Collects a run's content from the original runs that it overlaps. */
function piecesOf(run: Run, byDot: readonly Run[], content: Content): Content[] {
  const pieces: Content[] = []
  const end = firstDot(run) + run.count
  for (let at = firstDot(run); !run.deleted && at < end;) {
    const source = byDot[firstWhere(byDot.length, (i) => firstDot(byDot[i] as Run) > at) - 1] as Run
    const from = at - firstDot(source)
    const count = Math.min(source.count - from, end - at)
    pieces.push(content.slice(source.offset + from, source.offset + from + count))
    at += count
  }
  return pieces
}

/** Writes the content of a text or list. */
export function writeContent({ writer }: Encoder, isText: boolean, pieces: readonly Content[]): void {
  if (isText) writer.string(pieces.join(''), writeWtf8)
  else for (const piece of pieces) for (const item of piece as readonly Item[]) writeItem(writer, item)
}
