/** Removes unsent changes, and rewrites the changes that follow them. */

import type { ActorId } from '../causality/actor.ts'
import { checksum32 } from '../codec/checksum.ts'
import { Reader } from '../codec/reader.ts'
import { Writer } from '../codec/writer.ts'
import { type ChangeHeader, openChange } from './change.ts'
import { readFieldNames } from './change-fields.ts'
import { rewriteChange } from './restamp.ts'

/** The end of an actor's history once the omitted changes are removed. */
interface ChainEnd {
  readonly last: number
  /** The checksum of the last remaining change; undefined if nothing has been removed or rewritten yet. */
  readonly check?: number
}

/**
 * Removes changes that were never sent. The author's next change takes over their dots without using them. If a removed
 * change created an element, later edits to that element have no effect. Those edits cannot be decoded if all of that
 * author's changes are removed.
 * @param changes the changes of all actors, in causal order.
 *
 * Throws the same errors as `restampChanges`.
 */
export function leaveOutChanges(changes: readonly Uint8Array[], isLeftOut: (index: number) => boolean): Uint8Array[] {
  const ends = new Map<ActorId, ChainEnd>()
  return changes.flatMap((bytes, i) => {
    const change = openChange(bytes)
    const { actor, first, length, deps } = change.header
    const { last, check } = ends.get(actor) ?? { last: first - 1 }
    if (isLeftOut(i)) {
      ends.set(actor, { last, check: check ?? change.header.previous })
      return []
    }
    const heads = deps.map((dep) => ({
      ...dep,
      counter: Math.min(dep.counter, ends.get(dep.actor)?.last ?? dep.counter),
    }))
    const header: ChangeHeader = {
      ...change.header,
      first: last + 1,
      length: first + length - 1 - last,
      deps: heads.filter(({ counter }) => counter > 0),
    }
    // Actors used only by `deps` come last in the table, so removing them does not shift the payload's actor indices.
    const actors = change.actors.filter((id) => !heads.some((head) => head.actor === id && head.counter === 0))
    const written = rewriteChange({ ...change, header, actors }, {}, check)
    ends.set(actor, { last: first + length - 1, check: checksum32(written) })
    return [written]
  })
}

/** Returns an unsent change without its edits of some root fields. Its author's later changes must be linked again. */
export function leaveOutFields(bytes: Uint8Array, isLeftOut: (name: string) => boolean): Uint8Array {
  const { payloadAt } = openChange(bytes)
  const kept: Uint8Array[] = []
  readFieldNames(new Reader(bytes, payloadAt), ({ name }, from, to) => {
    if (!isLeftOut(name)) kept.push(bytes.subarray(from, to))
  })
  const writer = new Writer(bytes.length)
  writer.append(bytes.subarray(0, payloadAt))
  writer.varint(kept.length)
  for (const field of kept) writer.append(field)
  return writer.finish()
}
