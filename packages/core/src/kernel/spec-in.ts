/** Separate from `spec.ts`, to minimise the imports of the lazily loaded `repeat.ts`. */
import { refuse } from '../errors.ts'
import type { Container, Place, TypeTable } from './container.ts'
import type { Spec } from './spec.ts'

/** Returns the spec for a type tag. Its `create` throws `CORE_SCHEMA_INVALID` if the tag is not in `types`. */
export function specIn(types: TypeTable | undefined, tag: number): Spec<Container> {
  const create = (place: Place): Container => types?.(tag, place) ?? refuse('CORE_SCHEMA_INVALID', 'unknown type')
  return { tag, resettable: true, create, handle: (made) => made }
}
