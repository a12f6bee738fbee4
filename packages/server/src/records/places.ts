/** The places of a document that have one type in a schema, and what they hold. */
import { Container, OrMap, Rga, Struct, Tree } from '@joinery/core'
import { below, containersIn, type Found, placeOf } from '@joinery/core/internal'

export const fieldPlace = (record: string, name: string): string => `${record}${JSON.stringify(name)}`

export const innerPlace = (collection: string): string => `${collection}*`

/** The names of the fields that lead to a place. */
export const fieldNamesOf = (place: string): string[] =>
  (place.match(/"(?:[^"\\]|\\.)*"/gs) ?? []).map((name) => JSON.parse(name) as string)

/** The path of a container without its keys and ids, so that it is the same in all records of a collection. */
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
    // Listing the keys takes long in a large map, and plain values alone say nothing.
    if (typed.size > 0) yield* found.keys().map((key) => (typed.has(key) ? undefined : (found.getLww(key) as Found)))
  }
}
