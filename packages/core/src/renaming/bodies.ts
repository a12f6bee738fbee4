/** Re-encodes each container of a snapshot with renamed dots. See docs/protocol/format.md for the format. */

import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { type JsonValue, writeJson } from '../codec/json.ts'
import { Encoder, unknownTypes } from '../kernel/codec.ts'
import { dotOrder, readDot, readDots, writeDot, writeDots } from '../kernel/dots.ts'
import { readMoves, writeMoves } from '../kernel/lists/move-codec.ts'
import type { Move } from '../kernel/lists/moves.ts'
import * as $ from '../kernel/members.ts'
import { beginPart, endPart, readPart } from '../kernel/parts.ts'
import { readRegister, writeRegister } from '../kernel/registers/register-block.ts'
import { Stamps } from '../kernel/registers/stamps.ts'
import { writeWrites } from '../kernel/registers/write-block.ts'
import type { Write } from '../kernel/registers/writes.ts'
import { readWrites, writesOf } from '../kernel/registers/writes-delta.ts'
import { readAdditions, writeAdditions } from '../kernel/sets/additions.ts'
import { readElems } from '../kernel/sets/elems.ts'
import * as limits from '../limits.ts'
import { skipCovering, writeCovering } from '../revocable/separators.ts'
import { isRegister } from '../types/registers.ts'
import * as tags from '../types/tag-numbers.ts'
import { type Copying, copySequence } from './sequences.ts'

/** Copies the fields of a struct, such as the root. */
export function copyBody(it: Copying, removable = false): void {
  const { reader } = it.input
  copyEach(it, 3, () => {
    it.out.writer.string(reader.string(limits.keyBytesMax))
    copyPart(it, removable)
  })
}

/** Copies a count, followed by that many items. */
function copyEach({ input: { reader }, out }: Copying, bytesEach: number, copy: () => void): void {
  const count = reader.count(bytesEach)
  out.writer.varint(count)
  for (let left = count; left > 0; left -= 1) copy()
}

/** Copies a type tag and the encoded container that follows it. */
function copyPart(it: Copying, removable: boolean, before?: () => void): void {
  const tag = it.input.reader.byte()
  it.out.writer.byte(tag)
  copyInPart(it, () => {
    before?.()
    copyContainer(it, tag, removable)
  })
}

function copyInPart({ input, out: { writer } }: Copying, copy: () => void): void {
  const body = beginPart(writer)
  readPart(input, { [$.read]: copy })
  endPart(writer, body)
}

function copyContainer(it: Copying, tag: number, removable: boolean): void {
  switch (tag) {
    case tags.gcounter:
      copyCounter(it, removable)
      break
    case tags.pncounter:
    case tags.bcounter:
      copyCounter(it, removable)
      copyCounter(it, removable)
      if (tag === tags.bcounter) copyTotals(it, 2, 1)
      break
    case tags.gset:
    case tags.twoPhaseSet:
      copyElems(it)
      if (tag === tags.twoPhaseSet) copyElems(it)
      break
    case tags.orset:
      copySet(it)
      break
    case tags.lww:
    case tags.mvreg:
    case tags.ewflag:
    case tags.dwflag:
      copyRegister(it)
      break
    case tags.ormap:
      copyMap(it)
      it.extensions.copyMap(it)
      break
    case tags.rga:
    case tags.text:
      copyList(it, tag)
      break
    case tags.tree:
      copyTree(it)
      break
    case tags.struct:
      copyBody(it, removable)
      break
    default:
      unknownTypes()
  }
}

/** Copies a counter. Totals have no dots, so they are renamed only if the actor's entire history is renamed. */
function copyCounter(it: Copying, removable: boolean): void {
  copyTotals(it, 1, removable ? 3 : 1)
}

/** Copies counter totals, sorted by actor. Each entry has `actors` actor references, then `numbers` integers. */
function copyTotals({ input, out, rename }: Copying, actors: number, numbers: number): void {
  const { reader } = input
  const totals: { readonly references: readonly number[]; readonly numbers: readonly number[] }[] = []
  const times = <T>(count: number, read: () => T): T[] => Array.from({ length: count }, read)
  for (let left = reader.count(actors + numbers); left > 0; left -= 1) {
    totals.push({
      references: times(actors, () => out.reference(dotActor(rename(packDot(input.actor(), 1))))),
      numbers: times(numbers, () => reader.varint()),
    })
  }
  totals.sort(
    (a, b) =>
      packDot(a.references[0] ?? 0, a.references.at(-1) ?? 0) - packDot(b.references[0] ?? 0, b.references.at(-1) ?? 0),
  )
  out.writer.varint(totals.length)
  for (const total of totals) for (const number of [...total.references, ...total.numbers]) out.writer.varint(number)
}

function copyElems({ input, out }: Copying): void {
  const elems = readElems(input)
  out.writer.varint(elems.length)
  for (const elem of elems) writeJson(out.writer, elem)
}

/** Sorts items whose dots have already been renamed. */
function sorted<T extends { readonly dot: number }>(out: Encoder, things: readonly T[]): T[] {
  const order = dotOrder(out)
  return [...things].sort((a, b) => order(a.dot, b.dot))
}

function copySet({ input, out, rename }: Copying): void {
  const { elems, dots } = readAdditions(input)
  const additions = sorted(
    out,
    dots.map((dot, i) => ({ dot: rename(dot), elem: elems[i] ?? null })),
  )
  writeAdditions(out, { elems: additions.map(({ elem }) => elem), dots: additions.map(({ dot }) => dot) })
  writeDots(out, readDots(input).map(rename))
}

function copyRegister({ input, out, rename }: Copying): void {
  const { writes, removed } = readRegister(input)
  const renamed = writes.map((write) => ({ ...write, dot: rename(write.dot) }))
  writeRegister(out, renamed, removed.map(rename), undefined)
}

/** Copies a tree. A node's position is stored as a counter only; its actor is that of the write. */
function copyTree(it: Copying): void {
  const { input, out, rename } = it
  copyMap(it, ({ dot, value }) =>
    typeof value === 'number' ? dotCounter(rename(packDot(dotActor(dot), value))) : value,
  )
  const hasOrder = input.reader.byte()
  out.writer.byte(hasOrder)
  if (hasOrder === 1) copyInPart(it, () => copySequence(it, tags.tree))
}

function copyMap(it: Copying, renamedValue?: (write: Write) => JsonValue): void {
  copyWrites(it, renamedValue)
  copyEach(it, 4, () => {
    it.out.writer.string(it.input.reader.string(limits.keyBytesMax))
    copySlot(it)
  })
}

/** @param renamedValue returns the replacement for a write's value. */
export function copyWrites(
  { input, out, rename }: Copying,
  renamedValue = ({ value }: Write): JsonValue => value,
): void {
  const delta = readWrites(input)
  const writes = sorted(
    out,
    writesOf(delta).map(({ key, write }) => ({ ...write, key, value: renamedValue(write), dot: rename(write.dot) })),
  )
  const table = new Stamps()
  const stamps = Int32Array.from(writes, ({ dot, time, by }) => table.add(dot, time, by))
  writeWrites(out, { keys: writes.map(({ key }) => key), stamps, table, values: writes.map(({ value }) => value) }, 0)
  out.writer.varint(delta.removed.length)
  for (const { key, dots } of delta.removed) {
    out.writer.varint(0)
    out.writer.string(key)
    writeDots(out, dots.map(rename))
  }
}

/** Copies a map value. Containers other than registers are preceded by the writes that mark them as present. */
function copySlot(it: Copying): void {
  const tag = it.input.reader.bytes[it.input.reader.at] as number
  copyPart(it, true, isRegister(tag) ? undefined : () => copyRegister(it))
}

/** Copies a list or a text. */
function copyList(it: Copying, tag: number): void {
  if (tag === tags.text && skipCovering(it.input)) writeCovering(it.out)
  const sequence = copySequence(it, tag)
  const moves = tag === tags.rga ? copyElements(it) : []
  if (sequence !== undefined) it.extensions.copyList(it, tag, sequence, moves)
}

/** Copies a list's moves and nested containers, and returns the renamed moves. */
function copyElements(it: Copying): Move[] {
  const { input, out, rename } = it
  const { moves, deleted } = readMoves(input)
  const renamed = moves.map(({ slot, element, time }) => ({ slot: rename(slot), element: rename(element), time }))
  writeMoves(out, renamed, deleted.map(rename))
  const children: { readonly dot: number; readonly bytes: Uint8Array }[] = []
  for (let left = input.reader.count(4); left > 0; left -= 1) {
    const dot = rename(readDot(input))
    const part = new Encoder(out.site, out.table)
    copyPart({ ...it, out: part }, false)
    children.push({ dot, bytes: part.finish() })
  }
  out.writer.varint(children.length)
  for (const { dot, bytes } of sorted(out, children)) {
    writeDot(out, dot)
    out.writer.append(bytes)
  }
  return renamed
}
