/** Encodes an outline as the body of a change whose only dot is the last one of the site. */
import type { JsonValue } from '../codec/json.ts'
import type { Encoder } from '../kernel/codec.ts'
import { dotOrder, writeDot, writeDots } from '../kernel/dots.ts'
import { beginOriginal } from '../kernel/lists/originals.ts'
import { writeColumns, writeIds } from '../kernel/lists/runs.ts'
import { beginPart, endPart } from '../kernel/parts.ts'
import { writeRegister } from '../kernel/registers/register-block.ts'
import { Stamps } from '../kernel/registers/stamps.ts'
import { writeWrites } from '../kernel/registers/write-block.ts'
import { SELF } from '../kernel/site.ts'
import { writeContent } from '../renaming/sequences.ts'
import { writeRows } from '../revocable/mark-codec.ts'
import { type Content, deletedOnce } from '../revocable/marks.ts'
import { RunColumns } from '../sequence/run-columns.ts'
import { isRegister } from '../types/registers.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Outline } from './outline.ts'

export function writeOutline(out: Encoder, outline: Outline): void {
  const { tag } = outline
  const children = [...outline.children.values()]
  if (tag === tags.struct) writeChildren(out, children, writeOutline)
  else if (isRegister(tag)) writeRegister(out, [], outline.removed, undefined)
  else if (tag === tags.ormap || tag === tags.tree) writeMap(out, outline, children)
  else writeList(out, outline, children)
}

function inPart({ writer }: Encoder, write: () => void): void {
  const body = beginPart(writer)
  write()
  endPart(writer, body)
}

function writeChildren(out: Encoder, children: readonly Outline[], write: typeof writeOutline): void {
  out.writer.varint(children.length)
  for (const child of children) {
    if (typeof child.step === 'number') writeDot(out, child.step)
    else out.writer.string(child.step)
    out.writer.byte(child.tag)
    inPart(out, () => write(out, child))
  }
}

function writeMap(out: Encoder, outline: Outline, children: readonly Outline[]): void {
  const { writer } = out
  const plain = children.filter(({ tag }) => tag === tags.lww)
  const own = plain.flatMap(({ step, value, ageMicros }) =>
    value === undefined ? [] : { first: out.site.last, key: step, content: value, ageMicros },
  )
  const order = dotOrder(out)
  const originals = outline.originals.map((original) => ({ ...original, ageMicros: 0 }))
  const written = [...own, ...originals].sort((a, b) => order(a.first, b.first))
  const table = new Stamps()
  const stamps = Int32Array.from(written, ({ first, ageMicros }) => table.add(first, 0 - ageMicros, undefined))
  const [keys, values] = [written.map(({ key }) => `${key}`), written.map(({ content }) => content as JsonValue)]
  // Times are relative to that of the change.
  writeWrites(out, { keys, stamps, table, values }, 0)
  const removals = plain.filter(({ removed }) => removed.length > 0)
  writer.varint(removals.length)
  for (const { step, removed } of removals) {
    writer.varint(0)
    writer.string(step as string)
    writeDots(out, removed)
  }
  writeChildren(
    out,
    children.filter(({ tag }) => tag !== tags.lww),
    writeSlot,
  )
  if (outline.tag !== tags.tree) return
  writer.byte(1)
  inPart(out, () => writeRuns(out, outline))
}

/** The number of zeros in the empty body of the types that may be under a key, and of which an outline has nothing. */
const EMPTY_BYTES: Readonly<Record<number, number>> = { [tags.gcounter]: 1, [tags.pncounter]: 2, [tags.orset]: 2 }

function writeSlot(out: Encoder, slot: Outline): void {
  const writes = slot.isWritten ? [{ dot: out.site.last, time: 0, by: undefined, value: null }] : []
  writeRegister(out, writes, slot.removed, 0)
  if (slot.tag in EMPTY_BYTES) out.writer.append(new Uint8Array(EMPTY_BYTES[slot.tag] as number))
  else if (!isRegister(slot.tag)) writeOutline(out, slot)
}

/** The slots of a tree have no content, so they need not be hidden. */
function writeRuns(out: Encoder, { tag, runs, purged }: Outline): void {
  const { writer } = out
  const columns = new RunColumns()
  for (const { actor, counter, count, deleted, placement } of runs) {
    const { parentActor, parentCounter, side } = placement
    columns.add(actor, counter, count, deleted || tag !== tags.tree, parentActor, parentCounter, side)
  }
  writer.varint(runs.length === 0 ? 0 : columns.shown + 1)
  if (runs.length > 0 && tag === tags.text) writer.string('')
  if (runs.length > 0) writeColumns(out, columns)
  writeIds(out, purged)
  // No waiting ids.
  writer.byte(0)
}

function writeList(out: Encoder, outline: Outline, children: readonly Outline[]): void {
  writeRuns(out, outline)
  if (outline.tag === tags.rga) {
    // No moves, and no deleted elements among them.
    out.writer.append(new Uint8Array(2))
    writeChildren(out, children, writeOutline)
  }
  for (const { first, count, content } of outline.originals) {
    beginOriginal(out, first, count)
    if (content !== undefined) writeContent(out, outline.tag === tags.text, [content as Content])
  }
  const rows = outline.elements.map(({ first, count }) => ({
    first,
    count,
    mark: deletedOnce(SELF),
    content: undefined,
  }))
  writeRows(out, rows, false, () => {})
}
