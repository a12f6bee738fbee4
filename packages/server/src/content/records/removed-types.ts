/** Remembers the types of values that a request removed, so that type inference does not depend on write order. */
import { type Container, Struct } from '@joinery/core'
import { childOf, type Found, fieldsOf, isObject } from '@joinery/core/internal'
import { isRichText, mayBeRichText } from '../rich-text/stored.ts'
import { contentOf, fieldPlace, innerPlace, isContainer, placeName } from './places.ts'
import { type ContentType, typeOf } from './types.ts'

/** The properties of a sample value that type inference uses. */
export interface Kind {
  /** Undefined for a plain value. */
  readonly type: ContentType | undefined
  readonly isPlainObject: boolean
  readonly isRichText: boolean
  readonly mayBeRichText: boolean
  readonly hasText: boolean
}

export function kindOf(found: Found): Kind {
  const struct = found instanceof Struct ? found : undefined
  const mayBeRich = mayBeRichText(struct)
  return {
    type: isContainer(found) ? typeOf(found) : undefined,
    isPlainObject: !isContainer(found) && isObject(found),
    isRichText: mayBeRich && isRichText(struct),
    mayBeRichText: mayBeRich,
    hasText: struct !== undefined && childOf(struct, 'text') !== undefined,
  }
}

export class RemovedTypes {
  /** The distinct kinds of removed values, by place (wildcard path). */
  readonly #kinds = new Map<string, Map<string, Kind>>()

  at(place: string): Kind[] {
    return [...(this.#kinds.get(place)?.values() ?? [])]
  }

  /** Records the types in a field. Must be called before the field is cleared. */
  addField(field: Container): void {
    this.#add(field, placeName(field))
  }

  /** Records the types of list elements or map values. Must be called before they are removed. */
  addElements(collection: Container, elements: readonly Found[]): void {
    const place = innerPlace(placeName(collection))
    for (const element of elements) this.#add(element, place)
  }

  #add(found: Found, place: string): void {
    if (found === undefined) return
    const kind = kindOf(found)
    this.#kinds.set(place, (this.#kinds.get(place) ?? new Map()).set(Object.values(kind).join(), kind))
    if (!(found instanceof Struct)) for (const element of contentOf(found)) this.#add(element, innerPlace(place))
    else for (const [name] of fieldsOf(found)) this.#add(childOf(found, name), fieldPlace(place, name))
  }
}
