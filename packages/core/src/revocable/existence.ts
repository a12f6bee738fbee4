/**
 * The existence of a map value or tree node. Each write names the time at which its value was created. Writes that name
 * a purged value are stored and merged, but the engine does not see them, so a late edit cannot show half a record.
 */
import { dotActor, dotCounter } from '../causality/dot.ts'
import { isReservedActor } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Container, Decoder, Encoder } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Path } from '../kernel/patch.ts'
import type { RegisterDelta } from '../kernel/registers/register-block.ts'
import { DotWrites, type Keep } from '../kernel/registers/register-state.ts'
import type { Stamp, Write } from '../kernel/registers/writes.ts'
import type { VoidEdit } from '../kernel/repairs.ts'
import { hasContent } from '../kernel/shared-edit-marks.ts'
import { SELF, type Site } from '../kernel/site.ts'
import * as tags from '../types/tag-numbers.ts'
import { type Generation, integerOf, NEVER_REMOVED } from './generation.ts'

/** A map's entry. */
interface Slot {
  readonly state: DotWrites
  readonly child: Container | undefined
}

export const generation: unique symbol = Symbol.for('joinery.generation')

interface Holder extends Container {
  [generation]?(key: string, tag: number): Generation
}

export const existenceOf = ({ state }: Slot): Existence => state as Existence

export const isPresent = (slot: Slot | undefined): boolean => slot !== undefined && slot.state.dot !== 0

/** Whether anything has been written into a purged value. */
export const hasRemains = (slot: Slot | undefined): boolean =>
  slot?.child !== undefined && (existenceOf(slot).hasLateEdits || hasContent(slot.child))

/** Whether a purge that is about to be merged removes a value that this device has restored or edited last. */
export const isAtRisk = (slot: Slot, purged: number): boolean =>
  isPresent(slot) && existenceOf(slot).ownWrite !== undefined && existenceOf(slot).created <= purged

/** Whether a value is absent because of a purge that had not seen this device's undo or edit. */
export const isMissed = (slot: Slot | undefined): boolean =>
  slot !== undefined && !isPresent(slot) && existenceOf(slot).ownWrite !== undefined

/** Describes the edits that a purge has just missed. Stored changes were reported when they arrived. */
export function missedEdits(slot: Slot, path: Path): VoidEdit[] {
  const [value, write] = [slot.child as Container, existenceOf(slot).ownWrite as Write]
  const { actors, resuming } = value[$.place].site
  const dot = { actor: actors.id(dotActor(write.dot)), counter: dotCounter(write.dot) }
  return resuming ? [] : [{ dot, timeMicros: write.time, path, value: value.toJSON() }]
}

/** Seeds and migrations name no time, so that their bytes are the same on all replicas. */
const namesCreation = ({ format, actors }: Site): boolean => format > 1 && !isReservedActor(actors.id(SELF))

function generationFor(value: Container): Generation {
  const { parent, step } = value[$.place]
  return (parent as Holder)[generation]?.(step as string, value[$.tag]) ?? NEVER_REMOVED
}

const copyOf = ({ dot, time, by, value }: Write): Write => ({ dot, time, by, value })
const ABSENT: Write = { dot: 0, time: 0, by: undefined, value: null }

export class Existence extends DotWrites {
  readonly #value: Container
  /** All writes in order, while some of them are hidden. */
  #all: readonly Write[] | undefined
  #removed = 0
  /** The change that pastes a copy. */
  #copiedIn = -1

  constructor(value: Container) {
    super()
    this.#value = value
  }

  /** The creation time of the value that is present, or was present until a local removal. */
  get created(): number {
    return this.dot === 0 ? this.#removed : this.live().reduce((max, { value }) => Math.max(max, integerOf(value)), 0)
  }

  /** Whether the purged value has been edited. */
  get hasLateEdits(): boolean {
    return this.#all !== undefined
  }

  /** A write by this device, even one that names a purged value. */
  get ownWrite(): Write | undefined {
    const { site } = this.#value[$.place]
    return (this.#all ?? this.live()).find(({ dot }) => site.isOfDevice(dotActor(dot)))
  }

  #show([winner = ABSENT, ...rest]: readonly Write[]): void {
    Object.assign(this, winner, { rest: rest.length > 0 ? rest : undefined })
  }

  #showAll(): void {
    if (this.#all) this.#show(this.#all)
    this.#all = undefined
  }

  /** Call when the generation has changed. */
  refresh(): void {
    this.#showAll()
    const { purged } = generationFor(this.#value)
    if (purged < 0) return
    const all = this.live().map(copyOf)
    const current = all.filter(({ value }) => value === null || integerOf(value) > purged)
    if (current.length === all.length) return
    this.#all = all
    this.#show(current)
  }

  #now(site: Site): number {
    const now = Math.floor(site.time() / 1000)
    // A map lists its values by this time, so those of one millisecond get different ones.
    if (this.#value[$.place].parent?.[$.tag] === tags.ormap) site.createdLast = Math.max(now, site.createdLast + 1)
    return Math.max(now, site.createdLast, generationFor(this.#value).created + 1, this.created + 1)
  }

  /** Existence is written before an edit, so an absent value with content is one that returns. */
  #creation(site: Site): number | null {
    if (!namesCreation(site)) return null
    if (this.dot === 0 && this.#copiedIn !== site.stamp && !hasContent(this.#value)) return this.#now(site)
    const { created, purged } = generationFor(this.#value)
    return Math.max(this.dot === 0 ? created : this.created, purged + 1)
  }

  /** Call before pasting a purged value. Concurrent copies share their text, so they must be purged together. */
  expectCopy(): void {
    this.#copiedIn = this.#value[$.place].site.stamp
  }

  /** Marks the present value as created now. */
  renew(site: Site): void {
    if (namesCreation(site)) this.set(site, this.#now(site), undefined, 'unseen')
  }

  override set(site: Site, value: JsonValue, stamp: Stamp | undefined, keep: Keep): void {
    const created = value ?? this.#creation(site)
    this.#showAll()
    super.set(site, created, stamp, keep)
    this.refresh()
  }

  override add(site: Site): void {
    const created = this.#creation(site)
    this.#showAll()
    super.add(site, created)
    this.refresh()
  }

  override remove(site: Site): void {
    this.#removed = this.created
    this.#showAll()
    super.remove(site)
    this.refresh()
  }

  override join(input: Decoder, delta: RegisterDelta, keep: Keep): boolean {
    this.#showAll()
    const isChanged = super.join(input, delta, keep)
    this.refresh()
    if (isChanged && this.#all && this.dot === 0) input.site.repairs.lateWrites += 1
    return isChanged
  }

  override writeState(out: Encoder): void {
    this.#showAll()
    super.writeState(out)
    this.refresh()
  }

  override isBottom(site: Site): boolean {
    return super.isBottom(site) && !this.#all
  }

  override clear(): void {
    super.clear()
    this.#all = undefined
    this.#removed = 0
  }
}
