/** Caches the field types inferred during a request, to avoid searching a collection again for each record. */
import { type Container, LwwRegister, Struct } from '@joinery/core'
import { placeOf } from '@joinery/core/internal'
import { placeName } from './places.ts'
import { type ContentType, typeOf } from './types.ts'

export class FieldTypes {
  /** The containers from which each type was inferred, keyed by field path and then by type. */
  readonly #origins = new Map<string, Map<ContentType, Set<Container>>>()

  get(place: string, origin: Container, infer: () => ContentType): ContentType {
    const known = this.#origins.get(place) ?? new Map<ContentType, Set<Container>>()
    for (const [type, origins] of known) if (origins.has(origin)) return type
    const type = infer()
    this.#origins.set(place, known.set(type, (known.get(type) ?? new Set<Container>()).add(origin)))
    return type
  }

  /** Invalidates cached types that conflict with a written container or its ancestors. */
  written(container: Container): void {
    const { parent } = placeOf(container)
    if (parent === undefined) return
    this.written(parent)
    if (!(parent instanceof Struct) || container instanceof LwwRegister) return
    const known = this.#origins.get(placeName(container))
    for (const type of known?.keys() ?? []) if (type !== typeOf(container)) known?.delete(type)
  }
}
