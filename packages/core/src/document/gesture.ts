/**
 * An undo step that spans many changes, as during a drag. Successive edits to the same target are merged, so the step's
 * size depends on what was edited rather than on the number of changes.
 */
import type { JsonValue } from '../codec/json.ts'
import { valueKey } from '../codec/value-key.ts'
import type { Inverse } from '../kernel/container.ts'
import type { Deleted } from '../kernel/lists/local-edits.ts'
import * as limits from '../limits.ts'
import * as tags from '../types/tag-numbers.ts'
import type { AddressedEffect } from './address.ts'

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
  add(step: AddressedEffect[], effects: readonly AddressedEffect[], micros: number): void {
    this.#lastMicros = micros
    for (const effect of effects) {
      const key = keyOf(effect)
      const index = this.#latest.get(key) ?? -1
      const earlier = step[index]
      const inverse = earlier && merged(earlier.inverse, effect.inverse)
      const at = inverse ? index : step.length
      step[at] = { address: effect.address, inverse: inverse ?? effect.inverse }
      this.#latest.delete(key)
      if (MERGEABLE.includes(effect.inverse[0])) this.#latest.set(keyOf(effect, true), at)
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
  if (inverse[0] === 'assign') return JSON.stringify([address, inverse[isAfter ? 1 : 5]])
  return JSON.stringify(address.at(-1) === tags.tree ? [address, inverse[1]] : address)
}

/** Combines the inverses of two successive effects at an address. Returns undefined if that is not possible. */
function merged(earlier: Inverse, later: Inverse): Inverse | undefined {
  const [did, first, second, ...rest] = earlier as readonly [string, JsonValue, JsonValue, ...JsonValue[]]
  const [does, subject, detail] = later as readonly [string, JsonValue, JsonValue]
  if (did === 'write' && does === did) {
    // If another user wrote or removed the value between the two writes, undo restores what that user left.
    const former = detail as JsonValue[]
    const others = former.filter((value) => valueKey(value) !== valueKey(first))
    const isOwn = others.length === 0 && former.length > 0
    return isOwn ? [did, subject, second, ...rest] : [did, subject, others, ...(later.slice(3) as JsonValue[])]
  }
  if (did === 'move' && does === did) {
    // The merged inverse takes the node's new parent from the later move.
    return later[4] === second ? [did, first, detail, ...rest.slice(0, 3), ...later.slice(6)] : undefined
  }
  if (does === 'assign') {
    const [former, written, replaced] = rest as [JsonValue, JsonValue[], JsonValue]
    return written.length === 1 ? [does, subject, 0, former, later[4] as JsonValue, replaced] : undefined
  }
  if (did === 'delete') {
    // An insertion that was later deleted leaves an empty run, which the next insertion replaces.
    if (does === did) return second === 0 ? later : undefined
    return does === 'insert' && later.length === 2 && isRun(subject as unknown as Deleted, first, second)
      ? [did, first, 0]
      : undefined
  }
  const sum = counted(earlier) + counted(later)
  return Number.isSafeInteger(sum) ? [sum < 0 ? 'down' : 'up', Math.abs(sum)] : undefined
}

/** Whether the deleted content is exactly the given id range, with no containers that others could have edited. */
function isRun([id, size, , content]: Deleted, first: JsonValue, count: JsonValue): boolean {
  const isPlain = typeof content === 'string' || (content as JsonValue[][]).every((item) => item.length === 1)
  return id === first && size === count && isPlain
}

/** Returns the amount that an effect added to a counter, or NaN for other effects. */
function counted([does, by]: Inverse): number {
  return does === 'up' ? (by as number) : does === 'down' ? -(by as number) : NaN
}
