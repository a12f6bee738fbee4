/** All supported container types by tag, for documents and tools without a schema. */

import type { Container, Place } from '../kernel/container.ts'
import { enableDeferral } from '../kernel/deferral.ts'
import { requireResettable, type Spec, specIn } from '../kernel/spec.ts'
import { BoundedCounter } from '../types/bounded-counter.ts'
import { GCounter } from '../types/g-counter.ts'
import { GSet } from '../types/g-set.ts'
import { OrMap } from '../types/or-map.ts'
import { OrSet } from '../types/or-set.ts'
import { PnCounter } from '../types/pn-counter.ts'
import { isRegister, openRegister } from '../types/registers.ts'
import { Rga } from '../types/rga.ts'
import { Struct } from '../types/struct.ts'
import * as numbers from '../types/tag-numbers.ts'
import { type TypeName, tags } from '../types/tags.ts'
import { Text } from '../types/text.ts'
import { Tree } from '../types/tree.ts'
import { TwoPhaseSet } from '../types/two-phase-set.ts'
import { hideRetiredFields } from './retired-fields.ts'

const constructors = new Map<number, new (place: Place) => Container>([
  [numbers.gcounter, GCounter],
  [numbers.pncounter, PnCounter],
  [numbers.bcounter, BoundedCounter],
  [numbers.gset, GSet],
  [numbers.twoPhaseSet, TwoPhaseSet],
  [numbers.orset, OrSet],
  [numbers.ormap, OrMap],
  [numbers.rga, Rga],
  [numbers.text, Text],
  [numbers.struct, Struct],
  [numbers.tree, Tree],
])

/** A `TypeTable` of all supported types. Returns undefined for an unknown tag. */
export function allTypes(tag: number, place: Place): Container | undefined {
  hideRetiredFields(place.site)
  return createContainer(tag, place)
}

/** Like `allTypes`, without the code for migrated documents, which stand-alone values do not need. */
export function createContainer(tag: number, place: Place): Container | undefined {
  if (place.removable) requireResettable({ resettable: numbers.isResettable(tag) })
  if (isRegister(tag)) return openRegister(tag, place)
  enableDeferral()
  const Type = constructors.get(tag)
  return Type && new Type(place)
}

/** Returns the spec for a type name, for tools without a schema. */
export function specOf<C extends Container>(name: TypeName): Spec<C> {
  const tag = tags[name]
  return { ...(specIn(allTypes, tag) as Spec<C>), resettable: numbers.isResettable(tag) }
}

/** Like `specOf`, for stand-alone values and for documents that use `allTypes` already. */
export function containerSpec<C extends Container>(name: TypeName): Spec<C> {
  return { ...(specIn(createContainer, tags[name]) as Spec<C>), resettable: numbers.isResettable(tags[name]) }
}
