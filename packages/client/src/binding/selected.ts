/** The parts of `useValue` that all frameworks share. */

import type { FieldSpecs, JsonValue, RootFields } from '@joinery/core'
import type { Readable } from '@joinery/core/internal'
import type { LiveDoc } from '../document/types.ts'

export interface Selected<T> {
  readonly value: T
  /** Snapshots of the live fields and elements in `value`, used to detect changes to them. */
  readonly shown: readonly unknown[]
}

/** A selector gets the root as `RootFields`. */
export const readableOf = <S extends FieldSpecs>(doc: LiveDoc<S, JsonValue>): Readable<RootFields<S>> =>
  doc as Readable<object> as Readable<RootFields<S>>
