/** The parts of `useValue` that all frameworks share. */

import type { FieldSpecs, JsonValue } from '@joinery/core'
import { tracking } from '@joinery/core/internal'
import type { LiveDoc } from '../document/types.ts'
import { Readers } from './readers.ts'

export interface Selected<T> {
  readonly value: T
  /** Snapshots of the live fields and elements in `value`, used to detect changes to them. */
  readonly shown: readonly unknown[]
}

const readers = new WeakMap<object, Readers<FieldSpecs>>()

/** Returns the `Readers` of a document, cached for its lifetime. */
export function readersOf<S extends FieldSpecs>(doc: LiveDoc<S, JsonValue>): Readers<S> {
  const known = readers.get(doc) ?? (new Readers(doc, tracking) as unknown as Readers<FieldSpecs>)
  readers.set(doc, known)
  return known as unknown as Readers<S>
}
