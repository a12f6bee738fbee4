import { isReservedActor } from '../causality/reserved-actors.ts'
import type { Container } from './container.ts'
import * as $ from './members.ts'
import { SELF } from './site.ts'

/** Whether initial content or a migration is being written. Both are hashed, so their bytes must never vary. */
export const isReproducible = (container: Container): boolean =>
  isReservedActor(container[$.place].site.actors.id(SELF))
