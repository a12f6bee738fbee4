/** Finds other instances of a field to infer its type from, beyond the siblings of the record being written. */
import { type Container, counterpart, type Doc, LwwRegister, OrMap, Struct, Tree } from '@joinery/core'
import { deletedNodesIn, type Found, fieldsOf, placeOf, removedValuesIn } from '@joinery/core/internal'
import type { Declared } from '../../documents/declared.ts'
import { FieldTypes } from './field-types.ts'
import { contentOf, fieldPlace, innerPlace, placeName } from './places.ts'
import { RemovedTypes } from './removed-types.ts'

export class Examples {
  readonly removed: RemovedTypes = new RemovedTypes()
  readonly fieldTypes: FieldTypes = new FieldTypes()
  /** Examples serve only where a registered schema has no type. */
  readonly schema: Declared | undefined
  readonly #present: Doc
  /** One example per field path. Requires a full document scan, so it is built only when a search hits its limit. */
  #fields: Map<string, Container> | undefined

  constructor(present: Doc, schema?: Declared) {
    this.#present = present
    this.schema = schema
  }

  /** Maps a container of an earlier version to its counterpart in the current document. */
  later(container: Container): Container | undefined {
    return rootOf(container) === this.#present.find([]) ? undefined : counterpart(container, this.#present)
  }

  /** Returns a non-register field with this path from any record in the document. */
  anywhere(place: string): Container | undefined {
    if (this.#fields === undefined) {
      this.#fields = new Map()
      this.#collect(this.#present.find([]), '')
    }
    return this.#fields.get(place)
  }

  /** Registers a written field as a type example for the request's later operations. */
  add(field: Container): void {
    this.fieldTypes.written(field)
    if (!(field instanceof LwwRegister)) this.#fields?.set(placeName(field), field)
  }

  #collect(found: Found, place: string): void {
    if (!(found instanceof Struct)) {
      for (const element of examplesIn(found)) this.#collect(element, innerPlace(place))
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

function rootOf(container: Container): Container {
  const { parent } = placeOf(container)
  return parent === undefined ? container : rootOf(parent)
}

/** Yields the elements of a collection, followed by any deleted records that are still stored. */
export function* examplesIn(found: Found): Iterable<Found> {
  let [hasRecords, isEmpty] = [false, true]
  for (const element of contentOf(found)) {
    hasRecords ||= element instanceof Struct
    isEmpty = false
    yield element
  }
  // For a map of plain values, yield a placeholder so that their type is not inferred from sibling maps.
  if (isEmpty && found instanceof OrMap && found.size > 0) yield {}
  if (found instanceof Tree) yield* deletedNodesIn(found)
  else if (found instanceof OrMap && (hasRecords || found.size === 0)) {
    for (const value of removedValuesIn(found)) if (value instanceof Struct) yield value
  }
}
