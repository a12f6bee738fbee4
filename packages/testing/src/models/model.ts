/**
 * The reference model of a type: its operations, how to perform them, and the expected value. Models nest like types,
 * so the model for a map of texts is composed of the map and text models.
 */
import type { JsonValue, Spec } from '@joinery/core'
import type { Arbitrary } from 'fast-check'
import type { View } from '../oracle/tagged.ts'

/** The reference model of a type: its operations, and the value that any set of them must produce. */
export interface Model<H, Op> {
  /** The type's name in test output. */
  readonly name: string
  /** Declares a field of the type under test. */
  readonly spec: Spec<H>
  /** The fast-check generator of random operations. */
  readonly ops: Arbitrary<Op>
  /**
   * Performs an operation and returns it with its positions adjusted to be in range. Returns undefined if it was
   * rejected or had no effect.
   */
  perform(handle: H, op: Op): Op | undefined
  /** Computes the expected value, in the form that `canonical` returns. */
  evaluate(view: View<Op>): JsonValue
  /** Normalises a handle's JSON for comparison: sorts sets and omits empty fields. */
  canonical(json: JsonValue): JsonValue
  /** The canonical value of a container that was never written. */
  readonly empty: JsonValue
  /** The initial JSON of this type, before any patches are applied. */
  readonly blank: JsonValue
  /** Whether merging detects an actor that was reused after losing its state. False for grow-only sets. */
  readonly identified: boolean
}

/** A model with any handle and operation types. */
// biome-ignore lint/suspicious/noExplicitAny: handle and operations are known to the model alone, in both directions.
export type AnyModel = Model<any, any>

export const same = (json: JsonValue): JsonValue => json

/** Sorts a set's JSON array into an order that depends only on its elements. */
export function sortedSet(json: JsonValue): JsonValue {
  return [...(json as readonly JsonValue[])].sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
}
