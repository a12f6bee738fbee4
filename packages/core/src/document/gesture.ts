/**
 * An undo step that spans many changes, as during a drag. Successive edits to the same target are merged, so the step's
 * size depends on what was edited rather than on the number of changes.
 */

import type { JsonValue } from '../codec/json.ts'
import type { Effect, Inverse } from '../kernel/container.ts'
import type { Deleted } from '../kernel/lists/local-edits.ts'
import * as $ from '../kernel/members.ts'
import * as limits from '../limits.ts'
import { usesCollections } from '../platform/uses.ts'
import * as tags from '../types/tag-numbers.ts'
import { type AddressedEffect, addressed } from './address.ts'

/** Mergeable effects, which change only their target. Any other effect, such as a key removal, is a barrier. */
const MERGEABLE = ['write', 'up', 'down', 'move', 'insert', 'delete', 'assign']

export class Gesture {
  /** The index of the latest effect on each edit target. */
  readonly #latest = new Map<string, number>()
  #lastMicros: number | undefined

  /** Whether the undo step has been idle for so long that the application has probably forgotten to end it. */
  isIdle(micros: number): boolean {
    return micros - (this.#lastMicros ?? micros) > limits.undoStepIdleMsMax * 1000
  }

  /** Whether a change belongs to this undo step. After a long pause, only edits to the same targets qualify. */
  takes(effects: readonly AddressedEffect[], micros: number): boolean {
    return !this.isIdle(micros) || effects.every((effect) => this.#latest.has(keyOf(effect)))
  }

  /** Adds a change's effects to `step`, merging each with the previous effect on its target if possible. */
  add(step: AddressedEffect[], effects: readonly Effect[], micros: number): void {
    this.#lastMicros = micros
    for (const noted of effects) {
      const [container, later] = noted
      const effect = addressed(noted)
      const key = keyOf(effect)
      const index = this.#latest.get(key) ?? -1
      const earlier = step[index]?.inverse
      const inverse = earlier && (container[$.merge]?.(earlier, later) ?? merged(earlier, later))
      const at = inverse ? index : step.length
      step[at] = { address: effect.address, inverse: inverse ?? later }
      this.#latest.delete(key)
      if (MERGEABLE.includes(later[0])) this.#latest.set(keyOf(effect, true), at)
      else this.#latest.clear()
    }
  }
}

/**
 * Returns a key for the target of an effect. Each tree node has its own key, because tree moves can be undone in any
 * order. A list has one key, because each move depends on earlier ones.
 * @param isAfter whether to use the target's id after the effect: an assignment gives an element a new id.
 */
function keyOf({ address, inverse }: AddressedEffect, isAfter = false): string {
  if (usesCollections && inverse[0] === 'assign') return JSON.stringify([address, inverse[isAfter ? 1 : 5]])
  return JSON.stringify(usesCollections && address.at(-1) === tags.tree ? [address, inverse[1]] : address)
}

/** Merges successive effects on a text or list. Other types have `[$.merge]`. */
function merged([did, first, second]: Inverse, later: Inverse): Inverse | undefined {
  if (did !== 'delete') return undefined
  const [does, subject] = later
  // An insertion that was later deleted leaves an empty run, which the next insertion replaces.
  if (does === did) return second === 0 ? later : undefined
  return does === 'insert' && later.length === 2 && isRun(subject as unknown as Deleted, first, second)
    ? [did, first as JsonValue, 0]
    : undefined
}

/** Whether the deleted content is exactly the given id range, with no containers that others could have edited. */
function isRun([id, size, , content]: Deleted, first: unknown, count: unknown): boolean {
  const isPlain = typeof content === 'string' || (content as JsonValue[][]).every((item) => item.length === 1)
  return id === first && size === count && isPlain
}
