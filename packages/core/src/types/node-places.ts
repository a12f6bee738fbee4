/**
 * Where the nodes of a tree were put: for each node and parent the last time, as plain writes under the key `node/parent`. A value is the slot in the
 * order of siblings, as a counter, since its actor is that of the write. The key `node` alone says that a node was deleted itself, and not only with one
 * above it.
 */
import type { ActorId } from '../causality/actor.ts'
import { dotActor, packDot } from '../causality/dot.ts'
import { NONE } from '../kernel/key-rows.ts'
import { KeyedWrites } from '../kernel/keyed-writes.ts'
import { isPending } from '../kernel/seen.ts'
import type { Site } from '../kernel/site.ts'
import { after, type Stamp, type Write } from '../kernel/writes.ts'
import * as limits from '../limits.ts'
import { pushTo } from '../lists.ts'
import { comparePlacements, type Placement } from './tree-standings.ts'

/** Between node and parent. Ids do not contain it. */
const BELOW = '/'
/** Former places that are kept of each node, besides concurrent ones: it returns there if it has to give way. */
const KEPT = 4

/**
 * Whether a node was deleted itself: `true` if by this user, and otherwise the actor who did it. Undo writes that
 * name into a mark that it restores, so that the deletion stays theirs.
 */
export type Mark = boolean | string

export const isNodeId = (id: unknown): boolean => typeof id === 'string' && id !== '' && !id.includes(BELOW)

export class NodePlaces {
  readonly writes: KeyedWrites = new KeyedWrites()
  readonly #site: Site
  /** By node the parents that it had, the last one first unless the node is in `#unsorted`. */
  readonly #parents = new Map<string, string[]>()
  readonly #unsorted = new Set<string>()
  /** The latest time of a place that was looked at, or written before the change in progress. */
  #timeMax = 0
  /** The time of the change that wrote the last place. */
  #now = 0

  constructor(site: Site) {
    this.#site = site
  }

  /** All nodes that have a place. */
  nodes(): Iterable<string> {
    this.#parents.clear()
    this.#unsorted.clear()
    for (const key of this.writes.keys()) this.note(key)
    return this.#parents.keys()
  }

  /** Takes note of a key that is about to be written elsewhere. Answers the node, if it is the key of a place. */
  note(key: string): string | undefined {
    const split = key.indexOf(BELOW)
    if (split < 1) return undefined
    const [id, parent] = [key.slice(0, split), key.slice(split + 1)]
    if (this.#parents.get(id)?.includes(parent) !== true) pushTo(this.#parents, id, parent)
    this.#unsorted.add(id)
    return id
  }

  /** Where a node was put, the last place first. */
  of(id: string): readonly Placement[] {
    const found: Placement[] = []
    for (const parent of this.#parents.get(id) ?? []) {
      const write = this.writes.winner(id + BELOW + parent)
      if (write === undefined) continue
      found.push({ parent, slot: slotOf(write), write })
      if (write.time > this.#timeMax && !this.#isOfThisChange(write)) this.#timeMax = write.time
    }
    return found.length < 2 ? found : found.sort((a, b) => comparePlacements(this.#site, a, b))
  }

  #isOfThisChange({ dot, time }: Placement['write']): boolean {
    return time === this.#now && isPending(this.#site, dot)
  }

  /** Writes the place of a node. */
  put(id: string, parent: string, slot: number): void {
    const key = id + BELOW + parent
    this.writes.set(this.#site, key, this.writes.head(key), slot, this.#laterStamp(id))
    this.#noteLast(id, parent)
  }

  /** A timestamp for the place of a node, if that where it stands came from a clock that is ahead. */
  #laterStamp(id: string): Stamp | undefined {
    const now = this.#site.time()
    if (now !== this.#now) {
      this.#timeMax = Math.max(this.#timeMax, this.#now)
      this.#now = now
    }
    if (now > this.#timeMax) return undefined
    const last = this.of(id)[0]?.write
    // Within one change later slots decide.
    if (last === undefined || last.time < now || this.#isOfThisChange(last)) return undefined
    return { timeMicros: after(last.time) }
  }

  /** Records where a node was put last, and forgets its oldest places. */
  #noteLast(id: string, parent: string): void {
    const parents = this.#parents.get(id)
    if (parents === undefined) {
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

  /** @param byWriter whether a restored mark belongs to the user who restored it. */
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
  }

  /** Removes all places of a node. */
  forget(id: string): void {
    this.writes.remove(this.#site, id)
    for (const parent of this.#parents.get(id) ?? []) this.writes.remove(this.#site, id + BELOW + parent)
  }

  clear(): void {
    this.writes.clear()
  }
}

function slotOf({ dot, value }: Write): number {
  const isCounter = Number.isInteger(value) && (value as number) > 0 && (value as number) <= limits.dotCounterMax
  return isCounter ? packDot(dotActor(dot), value as number) : 0
}
