/** Where one request finds examples of a field, beyond the records next to the one that it writes. */
import { type Container, counterpart, type Doc, LwwRegister, OrMap, Struct, Tree } from '@joinery/core'
import { deletedNodesIn, type Found, fieldsOf, placeOf, removedValuesIn } from '@joinery/core/internal'
import { FieldTypes } from './field-types.ts'
import { contentOf, fieldPlace, innerPlace, placeName } from './places.ts'
import { RemovedTypes } from './removed-types.ts'

export class Examples {
  readonly removed: RemovedTypes = new RemovedTypes()
  readonly fieldTypes: FieldTypes = new FieldTypes()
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

/** The content of a collection, and then the deleted records that the document still has. */
export function* examplesIn(found: Found): Iterable<Found> {
  let [hasRecords, isEmpty] = [false, true]
  for (const element of contentOf(found)) {
    hasRecords ||= element instanceof Struct
    isEmpty = false
    yield element
  }
  // Stands for the values of a map that has only plain ones, so that they do not get the type of those next door.
  if (isEmpty && found instanceof OrMap && found.size > 0) yield {}
  if (found instanceof Tree) yield* deletedNodesIn(found)
  else if (found instanceof OrMap && (hasRecords || found.size === 0)) {
    for (const value of removedValuesIn(found)) if (value instanceof Struct) yield value
  }
}
