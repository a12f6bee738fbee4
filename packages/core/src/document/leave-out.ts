/** Removes changes that have not left their author yet, and rewrites those that follow them. */
import type { ActorId } from '../causality/actor.ts'
import { checksum32 } from '../codec/checksum.ts'
import { type ChangeHeader, openChange } from './change.ts'
import { rewriteChange } from './restamp.ts'

/** The end of an actor's chain without the changes that are left out. */
interface ChainEnd {
  readonly last: number
  /** Checksum of the last change; undefined where it is still the original one. */
  readonly check: number | undefined
}

/**
 * Leaves out changes that have never left their author. Their dots then belong to the next change of the same author, without meaning. Edits in
 * other changes of elements that only the left-out ones contained have no effect, or cannot be read if nothing remains of their author.
 * @param changes of all actors, each after the changes that it follows.
 *
 * Throws as `restampChanges`.
 */
export function leaveOutChanges(changes: readonly Uint8Array[], isLeftOut: (index: number) => boolean): Uint8Array[] {
  const ends = new Map<ActorId, ChainEnd>()
  return changes.flatMap((bytes, i) => {
    const change = openChange(bytes)
    const { actor, first, length, deps } = change.header
    const { last, check } = ends.get(actor) ?? { last: first - 1, check: undefined }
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
    // Actors that only `deps` refers to are at the end of the table, so the references of the payload stay valid.
    const actors = change.actors.filter((id) => !heads.some((head) => head.actor === id && head.counter === 0))
    const written = rewriteChange({ ...change, header, actors }, {}, check)
    ends.set(actor, { last: first + length - 1, check: checksum32(written) })
    return [written]
  })
}
