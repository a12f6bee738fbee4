/** Sub-items: which item is below which one, and where an item goes when it is moved. */

/** An item in the outline. The outline has each item before its sub-items. */
export interface Place {
  readonly id: string
  /** The item that this one is a sub-item of. */
  readonly parent: string | undefined
  /** 0 at the top. */
  readonly level: number
}

/**
 * Where to put an item: directly after one of the sub-items of `parent`, or first. Without a parent, the same at the
 * top.
 */
export interface Spot {
  readonly parent: string | undefined
  readonly after: string | undefined
}

export type Step = 'up' | 'down' | 'in' | 'out'

/** Moving makes no deeper levels. Concurrent moves can, and all of them show. */
export const LEVELS_MAX = 3

/**
 * Whether an item shows: it is in the list, or it was removed only with an item above it, which somebody else has kept
 * by editing it at the same time.
 */
export function isKept(id: string, isListed: (id: string) => boolean, removedWith: (id: string) => unknown): boolean {
  const passed = new Set<string>()
  let at: unknown = id
  while (typeof at === 'string' && !passed.has(at)) {
    if (isListed(at)) return true
    passed.add(at)
    at = removedWith(at)
  }
  return false
}

/**
 * The item above each item. `storedParent` also knows removed items: what is left below them belongs to the next item
 * above. If people have put items into each other at the same time, the first of these is at the top.
 */
export function parentsOf(
  ids: readonly string[],
  storedParent: (id: string) => unknown,
): ReadonlyMap<string, string | undefined> {
  const shown = new Set(ids)
  const parents = new Map(ids.map((id) => [id, nearestShown(id, shown, storedParent)]))
  const checked = new Set<string>()
  for (const id of ids) {
    const path: string[] = []
    let at: string | undefined = id
    while (at !== undefined && !checked.has(at)) {
      checked.add(at)
      path.push(at)
      at = parents.get(at)
    }
    const loop = new Set(at === undefined || !path.includes(at) ? [] : path.slice(path.indexOf(at)))
    const first = loop.size > 0 ? ids.find((each) => loop.has(each)) : undefined
    if (first !== undefined) parents.set(first, undefined)
  }
  return parents
}

/** The next item above one that is not removed. */
export function nearestShown(
  id: string,
  shown: ReadonlySet<string>,
  storedParent: (id: string) => unknown,
): string | undefined {
  const passed = new Set<unknown>()
  let at = storedParent(id)
  while (typeof at === 'string' && !shown.has(at) && !passed.has(at)) {
    passed.add(at)
    at = storedParent(at)
  }
  return typeof at === 'string' && shown.has(at) ? at : undefined
}

/** Each item once, before its sub-items. Items with the same parent keep the order of `ids`. */
export function outline(parents: ReadonlyMap<string, string | undefined>): Place[] {
  const below = new Map<string | undefined, string[]>()
  for (const [id, parent] of parents) {
    const siblings = below.get(parent)
    if (siblings) siblings.push(id)
    else below.set(parent, [id])
  }
  const places: Place[] = []
  const waiting: Place[] = []
  const visit = (parent: string | undefined, level: number) => {
    for (const id of (below.get(parent) ?? []).toReversed()) waiting.push({ id, parent, level })
  }
  visit(undefined, 0)
  for (let place = waiting.pop(); place !== undefined; place = waiting.pop()) {
    places.push(place)
    visit(place.id, place.level + 1)
  }
  return places
}

/** An item and everything below it. */
export function branchOf<P extends Place>(places: readonly P[], id: string): readonly P[] {
  const from = places.findIndex((place) => place.id === id)
  const top = places[from]
  if (top === undefined) return []
  const length = places.slice(from + 1).findIndex(({ level }) => level <= top.level)
  return places.slice(from, length < 0 ? undefined : from + 1 + length)
}

/** The items above an item, the nearest first. */
export function pathAbove(places: readonly Place[], id: string): readonly string[] {
  const parents = new Map(places.map((place) => [place.id, place.parent]))
  const path: string[] = []
  for (let at = parents.get(id); at !== undefined; at = parents.get(at)) path.push(at)
  return path
}

export function siblingsOf<P extends Place>(places: readonly P[], id: string): readonly P[] {
  const own = places.find((place) => place.id === id)
  return own === undefined ? [] : places.filter(({ parent }) => parent === own.parent)
}

/** The last sub-item of an item. */
export function lastBelow(places: readonly Place[], id: string): string | undefined {
  return places.findLast(({ parent }) => parent === id)?.id
}

/** Where a step with the keyboard leads; undefined if it is not possible. */
export function spotOfStep(places: readonly Place[], id: string, step: Step): Spot | undefined {
  const siblings = siblingsOf(places, id)
  const at = siblings.findIndex((place) => place.id === id)
  const own = siblings[at]
  if (own === undefined) return undefined
  const { parent } = own
  const previous = siblings[at - 1]
  if (step === 'up') return previous && { parent, after: siblings[at - 2]?.id }
  if (step === 'down') return siblings[at + 1] && { parent, after: siblings[at + 1]?.id }
  if (step === 'out') {
    const above = places.find((place) => place.id === parent)
    return above && { parent: above.parent, after: above.id }
  }
  if (previous === undefined || own.level + heightOf(branchOf(places, id)) >= LEVELS_MAX) return undefined
  return { parent: previous.id, after: lastBelow(places, previous.id) }
}

/** The number of levels of a branch. */
function heightOf(branch: readonly Place[]): number {
  return 1 + Math.max(...branch.map(({ level }) => level)) - (branch[0]?.level ?? 0)
}

/** The level nearest to the wanted one that a branch can have between two rows of the outline without it. */
export function levelAt(rest: readonly Place[], index: number, branch: readonly Place[], wanted: number): number {
  const above = rest[index - 1]
  const least = rest[index]?.level ?? 0
  const most = above === undefined ? 0 : Math.min(above.level + 1, LEVELS_MAX - heightOf(branch))
  return Math.max(least, Math.min(most, wanted))
}

/** Where a level between two rows is. */
export function spotAt(rest: readonly Place[], index: number, level: number): Spot {
  const above = rest.slice(0, index)
  const parent = above.findLast((place) => place.level === level - 1)?.id
  return { parent, after: above.findLast((place) => place.level === level && place.parent === parent)?.id }
}

/** Items that are done, with everything below them. */
export function finishedIn<P extends Place & { readonly done: boolean }>(places: readonly P[]): readonly P[] {
  const parents = new Map(places.map(({ id, parent }) => [id, parent]))
  const unfinished = new Set<string>()
  for (const { id, done } of places) {
    for (let at = done ? undefined : id; at !== undefined && !unfinished.has(at); at = parents.get(at)) {
      unfinished.add(at)
    }
  }
  return places.filter(({ id }) => !unfinished.has(id))
}
