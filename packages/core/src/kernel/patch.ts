/** Patches: what changed, for subscribers. One per visible effect, in the order of the effects. */
import type { JsonValue } from '../codec/json.ts'

/** From the root: field names, map keys, and for elements of a list their index at that moment. */
export type Path = readonly (string | number)[]

export type Patch =
  /** A register, flag or counter has another value. */
  | { readonly type: 'set'; readonly path: Path; readonly value: JsonValue }
  /** A key was removed. */
  | { readonly type: 'unset'; readonly path: Path }
  /** An element was added to a set. */
  | { readonly type: 'add'; readonly path: Path; readonly elem: JsonValue }
  /** An element was removed from a set. */
  | { readonly type: 'remove'; readonly path: Path; readonly elem: JsonValue }
  /** Elements of a list, or text, were inserted at an index. */
  | { readonly type: 'insert'; readonly path: Path; readonly index: number; readonly value: JsonValue }
  /** Elements of a list, or UTF-16 units of a text, were deleted from an index on. */
  | { readonly type: 'delete'; readonly path: Path; readonly index: number; readonly count: number }
