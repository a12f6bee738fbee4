/**
 * Encodes marked runs as rows, which follow the format 1 body of a list or text up to the end of its part:
 *
 *     4 * mark number + 2 * has dot   dot | gap   count   [mark, on its first use]   [content]
 *     2 * count + 1
 *     1   pack (see `packed-rows.ts`)
 *
 * Mark 1 is predefined: one deletion by the block's first actor, who in a change is the author. The short form has no
 * gap and the mark of the last row but one, since an author's corrections often alternate with another's deletion.
 */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import type { Decoder, Encoder } from '../kernel/codec.ts'
import { checkMentioned, readDot, writeDot } from '../kernel/dots.ts'
import { type Ids, readIdRun } from '../kernel/lists/runs.ts'
import { hasExtension } from '../kernel/parts.ts'
import * as limits from '../limits.ts'
import {
  type Content,
  deletedOnce,
  EXPIRY,
  endOf,
  hides,
  isExpired,
  isSameMark,
  type Mark,
  type MarkedRun,
  secondsOf,
} from './marks.ts'
import { packAt, readPack, writePack } from './packed-rows.ts'

const SHORT = 1
const PACK = 1
const HAS_DOT = 2
/** The head of a row with a dot and mark 1. */
const PLAIN = 4 + HAS_DOT

/** A state omits the content of shown ids, which is in its body. */
const carriesContent = (mark: Mark, isState: boolean): boolean =>
  mark.seconds > 0 && !isExpired(mark) && (!isState || hides(mark))

export function writeRows(
  out: Encoder,
  rows: readonly MarkedRun[],
  isState: boolean,
  writeContent: (content: Content) => void,
): void {
  let numbers: Map<string, number> | undefined
  for (let i = 0; i < rows.length; i += 1) {
    const row = rows[i] as MarkedRun
    const former = i > 0 ? rows[i - 1] : undefined
    const { counts, seconds } = row.mark
    const pack = isState && packAt(rows, i)
    if (pack) {
      out.writer.byte(PACK)
      writePack(out.writer, pack)
      i += pack.length - 1
    } else if (
      seconds === 0 &&
      gapBefore(row, former) === 0 &&
      i > 1 &&
      isSameMark(row.mark, (rows[i - 2] as MarkedRun).mark)
    )
      out.writer.varint(2 * row.count + SHORT)
    else if (seconds === 0 && counts.size === 1 && counts.has(out.table[0] as number)) writeIds(out, row, 1, former)
    else {
      numbers ??= new Map()
      writeRow(out, row, former, numbers, isState)
      if (carriesContent(row.mark, isState)) writeContent(row.content as Content)
    }
  }
}

/** Fast path: writes the only row of a change, in which its author deletes ids for the first time. */
export function writePlainRow(out: Encoder, first: number, count: number): void {
  out.writer.byte(PLAIN)
  writeDot(out, first)
  out.writer.varint(count)
}

/** Fast path: reads such a row if it ends the input. Throws `CORE_DECODE_*`. */
export function readPlainRow(input: Decoder): Ids | undefined {
  if (input.reader.byte() !== PLAIN) return undefined
  const ids = readIdRun(input)
  return input.reader.remaining === 0 ? ids : undefined
}

/** @param numbers the marks that earlier rows have defined. */
function writeRow(
  out: Encoder,
  row: MarkedRun,
  former: MarkedRun | undefined,
  numbers: Map<string, number>,
  isState: boolean,
): void {
  const encoded = encodeMark(out, row.mark, isState)
  const known = numbers.get(`${encoded}`)
  writeIds(out, row, known ?? numbers.size + 2, former)
  if (known === undefined) {
    numbers.set(`${encoded}`, numbers.size + 2)
    for (const value of encoded) out.writer.varint(value)
  }
}

/** Negative unless the row has later ids of the same actor. */
const gapBefore = ({ first }: MarkedRun, former: MarkedRun | undefined): number =>
  former && dotActor(first) === dotActor(former.first) ? first - endOf(former) : -1

function writeIds(out: Encoder, row: MarkedRun, mark: number, former: MarkedRun | undefined): void {
  const gap = gapBefore(row, former)
  out.writer.varint(4 * mark + (gap < 0 ? HAS_DOT : 0))
  if (gap < 0) writeDot(out, row.first)
  else out.writer.varint(gap)
  out.writer.varint(row.count)
}

/** A change has only a flag for the time, so that correcting the time in its header corrects its marks too. */
function encodeMark(out: Encoder, { counts, seconds }: Mark, isState: boolean): number[] {
  const pairs = Array.from(
    counts,
    ([actor, count]) => [actor === EXPIRY ? actor : out.reference(actor), count] as const,
  )
  const encoded = pairs.sort(([a], [b]) => a - b).flatMap((pair) => (pair[0] === EXPIRY ? [0, 0, pair[1]] : pair))
  return [isState ? seconds : Math.sign(seconds), counts.size, ...encoded]
}

/** Throws `CORE_DECODE_*`. */
export function readRows(input: Decoder, readContent: (count: number) => Content): MarkedRun[] {
  const { reader } = input
  const rows: MarkedRun[] = []
  const marks = [deletedOnce(input.actors[0] as number)]
  while (hasExtension(input)) {
    const head = reader.varint()
    if (head === PACK && input.context) {
      readPack(reader, rows, (mark, count) => rows.push(checked(input, idAfter(input, rows.at(-1), 0), count, mark)))
      continue
    }
    const row = head % 2 === SHORT ? shortRow(input, head, rows) : readRow(input, head, rows.at(-1), marks)
    const hasContent = carriesContent(row.mark, input.context !== undefined)
    rows.push(hasContent ? { ...row, content: readContent(row.count) } : row)
  }
  if (input.context && overlap(rows)) reader.invalid('duplicate id')
  return rows
}

function overlap(rows: readonly MarkedRun[]): boolean {
  const sorted = rows.toSorted((a, b) => a.first - b.first)
  return sorted.some((row, i) => i > 0 && row.first < endOf(sorted[i - 1] as MarkedRun))
}

function shortRow(input: Decoder, head: number, rows: readonly MarkedRun[]): MarkedRun {
  const { mark } = rows.at(-2) ?? input.reader.invalid('invalid encoding')
  return checked(input, idAfter(input, rows.at(-1), 0), (head - SHORT) / 2, mark)
}

function readRow(input: Decoder, head: number, former: MarkedRun | undefined, marks: Mark[]): MarkedRun {
  const { reader } = input
  const first = head & HAS_DOT ? readDot(input) : idAfter(input, former, reader.varint())
  const count = reader.varint()
  const index = Math.floor(head / 4) - 1
  if (index === marks.length) marks.push(readMark(input))
  if (index === 0) checkDeleter(input, input.actors[0] as number)
  return checked(input, first, count, marks[index] ?? reader.invalid('value out of range'))
}

function idAfter({ reader }: Decoder, former: MarkedRun | undefined, gap: number): number {
  const isValid = former && dotCounter(former.first) + former.count + gap <= limits.dotCounterMax
  return isValid ? endOf(former) + gap : reader.invalid('value out of range')
}

function checked(input: Decoder, first: number, count: number, mark: Mark): MarkedRun {
  const last = dotCounter(first) + count - 1
  if (count === 0 || last > limits.dotCounterMax) input.reader.invalid('value out of range')
  checkMentioned(input, dotActor(first), last)
  return { first, count, mark, content: undefined }
}

function readMark(input: Decoder): Mark {
  const { reader } = input
  const seconds = input.context ? reader.varint() : reader.varint(1) && secondsOf(input.time)
  const counts = new Map<number, number>()
  for (let left = reader.count(2); left > 0; left -= 1) {
    const named = input.actor()
    // A cancelled deletion can show ids, so it must come with their content.
    const countMax = seconds > 0 ? limits.dotCounterMax : 1
    const count = reader.varint(countMax)
    const actor = count === 0 && named === input.actors[0] ? EXPIRY : named
    if (actor !== EXPIRY) checkDeleter(input, actor)
    if (counts.has(actor)) reader.invalid('duplicate id')
    counts.set(actor, (actor === EXPIRY ? reader.varint(countMax) : count) || reader.invalid('value out of range'))
  }
  if (counts.size === 0 && seconds > 0) reader.invalid('invalid length')
  return { counts, seconds }
}

/** A deleter must have made a change, have a stand-in or be derived, because a snapshot lists no other actors. */
function checkDeleter(input: Decoder, actor: number): void {
  checkMentioned(input, actor, 1)
  if (input.context?.has(packDot(actor, 1)) === false && !input.reserved?.prefix(actor) && !input.site.isDerived(actor))
    input.reader.invalid('unknown id')
}
