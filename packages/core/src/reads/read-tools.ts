/**
 * The dependencies of `narrow.ts`, which is loaded on demand. They are injected because imports would make bundlers
 * move the shared modules into a separate chunk, whose overhead cancels the savings.
 */
import { findContainer } from '../document/find.ts'
import { childOf, placeOf, tagOf } from '../engine-access.ts'
import { recordSpecs } from '../kernel/spec.ts'
import { ormap, rga, struct, tree } from '../kernel/tags.ts'
import { isPlain } from './is-plain.ts'
import { observe, recordOf, rootKeyOf } from './root-fields.ts'

export interface ReadTools {
  readonly childOf: typeof childOf
  readonly findContainer: typeof findContainer
  readonly isPlain: typeof isPlain
  readonly observe: typeof observe
  readonly placeOf: typeof placeOf
  readonly recordOf: typeof recordOf
  readonly recordSpecs: typeof recordSpecs
  readonly rootKeyOf: typeof rootKeyOf
  readonly tagOf: typeof tagOf
  readonly tags: Readonly<Record<'ormap' | 'rga' | 'struct' | 'tree', number>>
}

export const readTools: ReadTools = {
  childOf,
  findContainer,
  isPlain,
  observe,
  placeOf,
  recordOf,
  recordSpecs,
  rootKeyOf,
  tagOf,
  tags: { ormap, rga, struct, tree },
}
