/** Apart from `spec.ts`, because `repeat.ts` loads on demand and so imports as little as it can. */
import { refuse } from '../errors.ts'
import type { Container, Place, TypeTable } from './container.ts'
import type { Spec } from './spec.ts'

/** The specification of a type by its number. `create` throws `CORE_SCHEMA_INVALID` where the table does not have it. */
export function specIn(types: TypeTable | undefined, tag: number): Spec<Container> {
  const create = (place: Place): Container => types?.(tag, place) ?? refuse('CORE_SCHEMA_INVALID', 'unknown type')
  return { tag, resettable: true, create, handle: (made) => made }
}
