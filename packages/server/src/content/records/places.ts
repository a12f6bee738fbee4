/** A place is a path with keys and indices replaced by `*`. All values at one place share a schema type. */
import { Container, OrMap, Rga, Struct, Tree } from '@joinery/core'
import { below, containersIn, type Found, placeOf } from '@joinery/core/internal'

export const fieldPlace = (record: string, name: string): string => `${record}${JSON.stringify(name)}`

export const innerPlace = (collection: string): string => `${collection}*`

/** Returns the field names in a place (a wildcard path). */
export const fieldNamesOf = (place: string): string[] =>
  (place.match(/"(?:[^"\\]|\\.)*"/gs) ?? []).map((name) => JSON.parse(name) as string)

/** Returns a container's path with `*` for keys and ids, so that all records of a collection share that path. */
export function placeName(container: Container): string {
  const { parent, step } = placeOf(container)
  if (parent === undefined) return ''
  return parent instanceof Struct ? fieldPlace(placeName(parent), `${step}`) : innerPlace(placeName(parent))
}

export const isContainer = (found: Found): found is Container => found instanceof Container

export function* contentOf(found: Found): Iterable<Found> {
  if (found instanceof Tree) yield* found
  else if (found instanceof Rga) for (let i = 0; i < found.length; i += 1) yield below(found, i)
  else if (found instanceof OrMap) {
    const typed = new Set<string | number>()
    for (const container of containersIn(found)) {
      typed.add(placeOf(container).step)
      yield container
    }
    // Skip maps with only plain values: they give no type information, and listing many keys is slow.
    if (typed.size > 0) yield* found.keys().map((key) => (typed.has(key) ? undefined : (found.getLww(key) as Found)))
  }
}
