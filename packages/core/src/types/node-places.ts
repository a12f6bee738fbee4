/**
 * Stores the latest placement of each tree node under each parent, as a plain write with the key `node/parent`. The
 * value is the counter of the node's slot in the sibling order; the slot's actor is that of the write. A lost change's
 * slot is named by its element id instead. The key `node` alone marks a node as deleted directly, rather than along
 * with an ancestor. The key `/node` holds the generation of a deleted node.
 */

import type { ActorId } from '../causality/actor.ts'
import { dotActor, packDot } from '../causality/dot.ts'
import { NONE } from '../kernel/key-rows.ts'
import { lookUpElementId } from '../kernel/lists/element-id.ts'
import { KeyedWrites } from '../kernel/registers/keyed-writes.ts'
import { after, type Stamp, type Write } from '../kernel/registers/writes.ts'
import { isPending } from '../kernel/seen.ts'
import type { Site } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { pushTo } from '../lists.ts'
import { existenceOf, isPresent } from '../revocable/existence.ts'
import { type Generation, generationOf, NEVER_REMOVED } from '../revocable/generation.ts'
import type { Slots } from './slots.ts'
import * as tags from './tag-numbers.ts'
import { comparePlacements, type Placement } from './tree-standings.ts'

/** Separates node and parent in a key. Node ids cannot contain it. */
const BELOW = '/'
/** The number of placements kept per node, excluding concurrent ones. All but the newest are fallbacks for cycles. */
const KEPT = 4

/**
 * A node's deletion mark: `true` if the local user deleted it directly, the actor's id if another user did, otherwise
 * `false`. When undo restores a mark it stores that id, so the deletion stays attributed to its author.
 */
export type Mark = boolean | string

/** The generation numbers of nodes. Undo restores a purged node, but not one that was deleted permanently. */
const DELETED = 1
export const PURGED = 2
export const ERASED = 4

/** Returns the node whose generation a key holds. */
export const nodeOf = (key: string): string | undefined => (key[0] === BELOW && key.slice(1)) || undefined

export const isNodeId = (id: unknown): boolean => typeof id === 'string' && id !== '' && !id.includes(BELOW)

export class NodePlaces {
  readonly writes: KeyedWrites = new KeyedWrites()
  readonly #site: Site
  readonly #records: Slots
  /** The parents that each node has had, newest first unless the node is in `#unsorted`. */
  readonly #parents = new Map<string, string[]>()
  readonly #unsorted = new Set<string>()
  /** The highest timestamp of any placement read or written so far, excluding the current change. */
  #timeMax = 0
  /** The time of the last local change that wrote a placement. */
  #now = 0

  constructor(site: Site, records: Slots) {
    this.#site = site
    this.#records = records
  }

  /** Rebuilds the index and returns the ids of all nodes that have a placement, except purged ones. */
  nodes(): Iterable<string> {
    this.#parents.clear()
    this.#unsorted.clear()
    for (const key of this.writes.keys()) this.note(key)
    return [...this.#parents.keys()].filter((id) => !this.isPurged(id))
  }

  /** Indexes a key that a remote change writes. Returns the node id if it is a placement key. */
  note(key: string): string | undefined {
    const split = key.indexOf(BELOW)
    if (split < 1) return undefined
    const id = key.slice(0, split)
    const parent = key.slice(split + 1)
    if (this.#parents.get(id)?.includes(parent) !== true) pushTo(this.#parents, id, parent)
    this.#unsorted.add(id)
    return id
  }

  /** Returns a node's placements, newest first. */
  of(id: string): readonly Placement[] {
    if (this.isPurged(id)) return []
    const found: Placement[] = []
    for (const parent of this.#parents.get(id) ?? []) {
      const write = this.writes.winner(id + BELOW + parent)
      if (!write) continue
      found.push({ parent, slot: slotOf(this.#site, write), write })
      if (write.time > this.#timeMax && !this.#isOfThisChange(write)) this.#timeMax = write.time
    }
    return found.length < 2 ? found : found.sort((a, b) => comparePlacements(this.#site, a, b))
  }

  #isOfThisChange({ dot, time }: Placement['write']): boolean {
    return time === this.#now && isPending(this.#site, dot)
  }

  /** Writes a node's parent and its position among its siblings. */
  put(id: string, parent: string, slot: number, stamp: Stamp | undefined = this.#laterStamp(id)): void {
    const key = id + BELOW + parent
    this.writes.set(this.#site, key, this.writes.head(key), slot, stamp)
    this.#noteLast(id, parent)
  }

  /** Whether the local user's placement of a node hides one by another user. */
  isContested(id: string): boolean {
    const [last, ...earlier] = this.of(id).flatMap(({ parent }) => this.writes.live(id + BELOW + parent))
    return last !== undefined && this.#isOwn(last.dot) && earlier.some(({ dot }) => !this.#isOwn(dot))
  }

  /** Removes the local user's placements of a node. */
  removeOwn(id: string): void {
    const site = this.#site
    const { observes } = site
    site.observes = (dot) => this.#isOwn(dot)
    for (const parent of this.#parents.get(id) ?? []) this.writes.remove(site, id + BELOW + parent)
    site.observes = observes
  }

  #isOwn(dot: number): boolean {
    return this.#site.selves.has(dotActor(dot))
  }

  /** Returns a timestamp later than the node's last placement if the local clock is behind that placement. */
  #laterStamp(id: string): Stamp | undefined {
    const now = this.#site.time()
    if (now !== this.#now) {
      this.#timeMax = Math.max(this.#timeMax, this.#now)
      this.#now = now
    }
    if (now > this.#timeMax) return undefined
    const last = this.of(id)[0]?.write
    // Within one change, the later placement wins without needing a new timestamp.
    if (!last || last.time < now || this.#isOfThisChange(last)) return undefined
    return { timeMicros: after(last.time) }
  }

  /** Records a node's newest parent and removes placements beyond the `KEPT` newest. */
  #noteLast(id: string, parent: string): void {
    const parents = this.#parents.get(id)
    if (!parents) {
      this.#parents.set(id, [parent])
      return
    }
    const known = parents.indexOf(parent)
    for (let i = known < 0 ? parents.length : known; i > 0; i -= 1) parents[i] = parents[i - 1] as string
    parents[0] = parent
    if (parents.length <= KEPT) return
    if (this.#unsorted.delete(id)) parents.splice(0, parents.length, ...this.of(id).map((each) => each.parent))
    while (parents.length > KEPT) this.writes.remove(this.#site, id + BELOW + parents.pop())
  }

  isDeleted(id: string): boolean {
    return this.writes.has(id)
  }

  /** @param byWriter whether to attribute a restored deletion mark to the user who restored it. */
  markOf(id: string, byWriter = false): Mark {
    const { actors, selves } = this.#site
    const authors = this.writes
      .live(id)
      .map(({ dot, value }) => (byWriter || typeof value !== 'string' ? actors.id(dotActor(dot)) : value))
    return authors.some((author) => selves.has(actors.find(author as ActorId) ?? NONE)) || (authors[0] ?? false)
  }

  markDeleted(id: string, mark: Mark): void {
    if (!mark) this.writes.remove(this.#site, id)
    else if (!this.isDeleted(id)) this.writes.set(this.#site, id, NONE, mark, undefined)
    this.setGeneration(id, this.#isPresent(id) ? undefined : DELETED)
  }

  /** Removes a node's placements and its deletion mark. */
  forget(id: string): void {
    this.writes.remove(this.#site, id)
    for (const parent of this.#parents.get(id) ?? []) this.writes.remove(this.#site, id + BELOW + parent)
    const slot = this.#records.get(id, tags.struct)
    if (slot && existenceOf(slot).hasLateEdits) slot.state.remove(this.#site)
    this.setGeneration(id, ERASED)
  }

  generation(id: string): Generation {
    return this.#site.format > 1 ? generationOf(this.writes.live(BELOW + id)) : NEVER_REMOVED
  }

  /** Removes the generation if there is no number. */
  setGeneration(id: string, number?: number): void {
    if (this.#site.format === 1) return
    const [key, slot] = [BELOW + id, this.#records.get(id, tags.struct)]
    const created = Math.max(this.generation(id).created, slot ? existenceOf(slot).created : 0)
    if (number === undefined) this.writes.remove(this.#site, key)
    else this.writes.set(this.#site, key, this.writes.head(key), [number, created], undefined)
    if (slot) existenceOf(slot).refresh()
  }

  /** Returns the write of the last deletion or undo that left a node hidden. */
  lastHidden(id: string): Write | undefined {
    return this.writes.winner(BELOW + id)
  }

  #isPresent(id: string): boolean {
    return isPresent(this.#records.get(id, tags.struct))
  }

  isPurged(id: string): boolean {
    if (this.#site.format === 1 || this.#isPresent(id)) return false
    const { created, purged } = this.generation(id)
    return created <= purged
  }

  clear(): void {
    this.writes.clear()
  }
}

function slotOf(site: Site, { dot, value }: Write): number {
  if (typeof value === 'string') return lookUpElementId(site, value) ?? 0
  const isCounter = Number.isInteger(value) && (value as number) > 0 && (value as number) <= limits.dotCounterMax
  return isCounter ? packDot(dotActor(dot), value as number) : 0
}
