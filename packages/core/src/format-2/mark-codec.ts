/**
 * Encodes marked runs as rows, which follow the format 1 body of a list or text up to the end of its part:
 *
 *     2 * mark number + has dot   dot | gap   count   [mark, on its first use]   [content]
 *
 * Mark 1 is predefined: one deletion by the block's first actor, who in a change is the author.
 */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { writeWtf8 } from '../codec/wtf8.ts'
import type { Decoder, Encoder } from '../kernel/codec.ts'
import { checkMentioned, readDot, writeDot } from '../kernel/dots.ts'
import { writeItem } from '../kernel/lists/items.ts'
import * as limits from '../limits.ts'
import { hasExtension } from './extension.ts'
import { type Content, deletedOnce, endOf, hides, type Mark, type MarkedRun, secondsOf } from './marks.ts'

const HAS_DOT = 1

/** A state omits the content of shown ids, which is in its body. */
const carriesContent = (mark: Mark, isState: boolean): boolean => mark.seconds > 0 && (!isState || hides(mark))

export function writeRows(out: Encoder, rows: readonly MarkedRun[], isState: boolean): void {
  const { writer } = out
  let numbers: Map<string, number> | undefined
  let end = Number.POSITIVE_INFINITY
  for (const row of rows) {
    const { mark } = row
    if (mark.seconds === 0 && mark.counts.size === 1 && mark.counts.has(out.table[0] as number))
      writeIds(out, row, 1, end)
    else {
      numbers ??= new Map()
      const encoded = encodeMark(out, mark, isState)
      const known = numbers.get(`${encoded}`)
      writeIds(out, row, known ?? numbers.size + 2, end)
      if (known === undefined) {
        numbers.set(`${encoded}`, numbers.size + 2)
        for (const value of encoded) writer.varint(value)
      }
      if (carriesContent(mark, isState)) writeContent(out, row.content as Content)
    }
    end = endOf(row)
  }
}

function writeIds(out: Encoder, { first, count }: MarkedRun, mark: number, formerEnd: number): void {
  const follows = first >= formerEnd && dotActor(first) === dotActor(formerEnd - 1)
  out.writer.varint(2 * mark + (follows ? 0 : HAS_DOT))
  if (follows) out.writer.varint(first - formerEnd)
  else writeDot(out, first)
  out.writer.varint(count)
}

/** A change has only a flag for the time, so that correcting the time in its header corrects its marks too. */
function encodeMark(out: Encoder, { counts, seconds }: Mark, isState: boolean): number[] {
  const pairs = Array.from(counts, ([actor, count]) => [out.reference(actor), count] as const)
  return [isState ? seconds : Math.sign(seconds), counts.size, ...pairs.sort(([a], [b]) => a - b).flat()]
}

function writeContent({ writer }: Encoder, content: Content): void {
  if (typeof content === 'string') writer.string(content, writeWtf8)
  else for (const item of content) writeItem(writer, item)
}

/** Throws `CORE_DECODE_*`. */
export function readRows(input: Decoder, readContent: (count: number) => Content): MarkedRun[] {
  const { reader } = input
  const rows: MarkedRun[] = []
  const marks = [undefined, deletedOnce(input.actors[0] as number)]
  while (hasExtension(input)) {
    const head = reader.varint(2 * marks.length + HAS_DOT)
    const first = head & HAS_DOT ? readDot(input) : readGap(input, rows.at(-1))
    const count = reader.varint(limits.dotCounterMax - dotCounter(first) + 1) || reader.invalid('value out of range')
    checkMentioned(input, dotActor(first), dotCounter(first) + count - 1)
    if (head >> 1 === marks.length) marks.push(readMark(input))
    const mark = marks[head >> 1] ?? reader.invalid('value out of range')
    if (head >> 1 === 1) checkDeleter(input, input.actors[0] as number)
    const content = carriesContent(mark, input.context !== undefined) ? readContent(count) : undefined
    rows.push({ first, count, mark, content })
  }
  if (input.context && overlap(rows)) reader.invalid('duplicate id')
  return rows
}

function overlap(rows: readonly MarkedRun[]): boolean {
  const sorted = rows.toSorted((a, b) => a.first - b.first)
  return sorted.some((row, i) => i > 0 && row.first < endOf(sorted[i - 1] as MarkedRun))
}

function readGap({ reader }: Decoder, former: MarkedRun | undefined): number {
  if (former === undefined) return reader.invalid('invalid encoding')
  return endOf(former) + reader.varint(limits.dotCounterMax - dotCounter(former.first) - former.count)
}

function readMark(input: Decoder): Mark {
  const { reader } = input
  const seconds = input.context ? reader.varint() : reader.varint(1) && secondsOf(input.time)
  const counts = new Map<number, number>()
  for (let left = reader.count(2) || reader.invalid('invalid length'); left > 0; left -= 1) {
    const actor = input.actor()
    checkDeleter(input, actor)
    if (counts.has(actor)) reader.invalid('duplicate id')
    // A cancelled deletion can show ids, so it must come with their content.
    counts.set(actor, reader.varint(seconds > 0 ? limits.dotCounterMax : 1) || reader.invalid('value out of range'))
  }
  return { counts, seconds }
}

/** A deleter must have made a change, because a snapshot lists no other actors. */
function checkDeleter(input: Decoder, actor: number): void {
  checkMentioned(input, actor, 1)
  if (input.context?.has(packDot(actor, 1)) === false) input.reader.invalid('unknown id')
}
