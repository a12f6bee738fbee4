/** Serializes undo steps to and from JSON. */

import type { ActorId } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import type { Inverse } from '../kernel/container.ts'
import { Copies } from '../kernel/copies.ts'
import { findElementId, formatElementId } from '../kernel/lists/element-id.ts'
import type { Address, UndoState } from '../kernel/shared-edits.ts'
import { SELF, type Site } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import type { AddressedEffect } from './address.ts'

/** The effects that one step undoes, oldest first. */
export interface Step {
  readonly effects: AddressedEffect[]
  timeMicros: number
  /** The dots of the step's changes. Undefined in steps stored by an earlier release. */
  dots?: OwnDots | undefined
}

/** A range of dots of one actor. */
export type OwnDots = readonly [actor: ActorId, first: number, last: number]

type Steps = readonly [done: readonly Step[], undone: readonly Step[]]

/** The format version. Versions 2 to 4, which lack some inverse kinds and members, are also readable. */
const FORMAT = 5

/** A run of restored elements: the first original id, the first copy id and the length. */
type WrittenCopies = readonly [element: string, copy: string, size: number]
type WrittenStep = readonly [
  timeMicros: number,
  effects: readonly (readonly [Address, Inverse])[],
  dots?: OwnDots | undefined,
]

interface Written {
  readonly format: number
  readonly done: readonly WrittenStep[]
  readonly undone: readonly WrittenStep[]
  readonly copies: readonly WrittenCopies[]
  /** The addresses of elements that several users have edited, which undo does not remove. */
  readonly joint: readonly Address[]
  /** The latest values of keys that other users have restored. */
  readonly restored?: readonly string[]
  /** The actors that made the steps. */
  readonly actors: readonly ActorId[]
}

export function writeSteps([done, undone]: Steps, site: Site, state: UndoState): JsonValue {
  const write = ({ timeMicros, effects, dots }: Step): WrittenStep => {
    const written = effects.map(({ address, inverse }) => [address, inverse] as const)
    return dots ? [timeMicros, written, dots] : [timeMicros, written]
  }
  const actors = [...site.selves].map((actor) => site.actors.id(actor))
  const copies = writeCopies(site, [...done, ...undone])
  const joint = [...(state.marks?.addresses() ?? state.stored)].slice(0, limits.undoCopiesMax)
  const written: Written = { format: FORMAT, done: done.map(write), undone: undone.map(write), copies, joint, actors }
  const restored = [...state.restored].slice(-limits.undoStepsMax)
  return (restored.length > 0 ? { ...written, restored } : written) as unknown as JsonValue
}

/** Serializes the newest runs of restored elements, up to `limits.undoCopiesMax`. Omits runs older than every step. */
function writeCopies(site: Site, steps: readonly Step[]): WrittenCopies[] {
  const since = Math.min(...steps.map(({ dots }) => (dots?.[0] === site.actors.id(SELF) ? dots[1] : 0)))
  const isLater = (dot: number): boolean => since === 0 || (dot > since && dot <= limits.dotCounterMax)
  const runs = (site.copies?.runs() ?? [])
    .filter(({ first, copy, count }) => isLater(first + count) || isLater(copy + count))
    .sort((a, b) => a.copy - b.copy)
  return runs
    .slice(-limits.undoCopiesMax)
    .map(({ first, copy, count }) => [formatElementId(site, first), formatElementId(site, copy), count])
}

/** Loads stored undo steps. If they are malformed, throws `CORE_VALUE_INVALID` and leaves the document unchanged. */
export function readSteps(steps: JsonValue, site: Site, state: UndoState): [done: Step[], undone: Step[]] {
  const { done, undone, copies, joint, actors, restored } = checked(steps)
  const read = ([timeMicros, effects, dots]: WrittenStep): Step => ({
    timeMicros,
    dots,
    effects: effects.map(([address, inverse]) => ({ address, inverse })),
  })
  const found: [Step[], Step[]] = [done.map(read), undone.map(read)]
  for (const id of actors) {
    const actor = site.actors.find(id)
    if (actor !== undefined) site.selves.add(actor)
  }
  for (const [element, copy, size] of copies) {
    const from = findElementId(site, element)
    const to = findElementId(site, copy)
    if (from === undefined || to === undefined) continue
    site.copies ??= new Copies()
    site.copies.set(from, to, size)
  }
  state.stored = joint
  if (Array.isArray(restored)) state.restored = new Set(restored)
  return found
}

function checked(steps: JsonValue): Written {
  const { format, done, undone, copies, joint, actors } = (steps ?? {}) as Partial<Record<keyof Written, JsonValue>>
  const isWell =
    [2, 3, 4, FORMAT].includes(format as number) &&
    isListOf(done, isStep) &&
    isListOf(undone, isStep) &&
    isListOf(copies, areCopies, limits.undoCopiesMax) &&
    isListOf(joint, isAddress, limits.undoCopiesMax) &&
    isListOf(actors, (id) => typeof id === 'string')
  return isWell ? (steps as unknown as Written) : refuse('CORE_VALUE_INVALID', explain('invalid undo history'))
}

function isListOf(list: JsonValue | undefined, isItem: (item: JsonValue) => boolean, most = Infinity): boolean {
  return Array.isArray(list) && list.length <= most && list.every(isItem)
}

function isStep(step: JsonValue): boolean {
  return Array.isArray(step) && typeof step[0] === 'number' && isListOf(step[1], isEffect)
}

function isEffect(effect: JsonValue): boolean {
  return (
    Array.isArray(effect) && Array.isArray(effect[0]) && Array.isArray(effect[1]) && typeof effect[1][0] === 'string'
  )
}

const ID = /^\d+@./

function areCopies(run: JsonValue): boolean {
  if (!Array.isArray(run)) return false
  const [element, copy, size] = run as unknown as WrittenCopies
  return ID.test(element) && ID.test(copy) && Number.isInteger(size) && size > 0 && size <= limits.dotCounterMax
}

const isAddress = (address: JsonValue): boolean =>
  isListOf(address, (step) => typeof step === 'string' || typeof step === 'number')
