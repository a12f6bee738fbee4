/** Where one request finds examples of a field, beyond the records next to the one that it writes. */
import { Container, counterpart, type Doc, LwwRegister, OrMap, Rga, Struct, Tree } from '@joinery/core'
import { below, containersIn, type Found, fieldsOf, placeOf } from '@joinery/core/internal'

export class Examples {
  readonly #present: Doc
  /** By place. Made when a search first ends at its limit, because that reads the whole document. */
  #fields: Map<string, Container> | undefined

  constructor(present: Doc) {
    this.#present = present
  }

  /** For a container of an earlier version, the one of the present document. */
  later(container: Container): Container | undefined {
    return rootOf(container) === this.#present.find([]) ? undefined : counterpart(container, this.#present)
  }

  /** A field at this place, in any record, that is not a register. */
  anywhere(place: string): Container | undefined {
    if (this.#fields === undefined) {
      this.#fields = new Map()
      this.#collect(this.#present.find([]), '')
    }
    return this.#fields.get(place)
  }

  /** Makes a field that the request writes an example for its later operations. */
  add(field: Container): void {
    if (!(field instanceof LwwRegister)) this.#fields?.set(placeName(field), field)
  }

  #collect(found: Found, place: string): void {
    if (!(found instanceof Struct)) {
      for (const element of contentOf(found)) this.#collect(element, innerPlace(place))
      return
    }
    for (const [name, field] of fieldsOf(found)) {
      if (field instanceof LwwRegister) continue
      const at = fieldPlace(place, name)
      if (!this.#fields?.has(at)) this.#fields?.set(at, field)
      this.#collect(field, at)
    }
  }
}

export const fieldPlace = (record: string, name: string): string => `${record}${JSON.stringify(name)}`

export const innerPlace = (collection: string): string => `${collection}*`

/** The path of a container without its keys and ids, so that it is the same in all records of a collection. */
export function placeName(container: Container): string {
  const { parent, step } = placeOf(container)
  if (parent === undefined) return ''
  return parent instanceof Struct ? fieldPlace(placeName(parent), `${step}`) : innerPlace(placeName(parent))
}

function rootOf(container: Container): Container {
  const { parent } = placeOf(container)
  return parent === undefined ? container : rootOf(parent)
}

export const isContainer = (found: Found): found is Container => found instanceof Container

export function* contentOf(found: Found): Iterable<Found> {
  if (found instanceof Tree) yield* found
  else if (found instanceof Rga) for (let i = 0; i < found.length; i += 1) yield below(found, i)
  else if (found instanceof OrMap) {
    let hasContainers = false
    for (const container of containersIn(found)) {
      hasContainers = true
      yield container
    }
    // Listing the keys takes long in a large map, and plain values alone say nothing.
    if (hasContainers) yield* found.keys().map((key) => found.getLww(key) as Found)
  }
}
