/** The types of fields that a request has inferred, so that it does not search a collection again for each record. */
import { type Container, LwwRegister, Struct } from '@joinery/core'
import { placeOf } from '@joinery/core/internal'
import { placeName } from './places.ts'
import { type ContentType, typeOf } from './types.ts'

export class FieldTypes {
  /** By place and type, the containers from which a search has had that result. */
  readonly #origins = new Map<string, Map<ContentType, Set<Container>>>()

  get(place: string, origin: Container, infer: () => ContentType): ContentType {
    const known = this.#origins.get(place) ?? new Map<ContentType, Set<Container>>()
    for (const [type, origins] of known) if (origins.has(origin)) return type
    const type = infer()
    this.#origins.set(place, known.set(type, (known.get(type) ?? new Set<Container>()).add(origin)))
    return type
  }

  /** Forgets the types that a written container, or a field on the way to it, contradicts. */
  written(container: Container): void {
    const { parent } = placeOf(container)
    if (parent === undefined) return
    this.written(parent)
    if (!(parent instanceof Struct) || container instanceof LwwRegister) return
    const known = this.#origins.get(placeName(container))
    for (const type of known?.keys() ?? []) if (type !== typeOf(container)) known?.delete(type)
  }
}
