/** Patches describe changes to subscribers: one patch per visible effect, in the order of the effects. */
import type { JsonValue } from '../codec/json.ts'

/** A path from the root: field names, map keys, and list indices as of the time of the patch. */
export type Path = readonly (string | number)[]

/** One modification of a document's JSON value, as reported to subscribers. `path` locates the modified value. */
export type Patch =
  /** The value of a register, flag or counter changed. */
  | { readonly type: 'set'; readonly path: Path; readonly value: JsonValue }
  /** A key was removed. */
  | { readonly type: 'unset'; readonly path: Path }
  /** An element was added to a set. */
  | { readonly type: 'add'; readonly path: Path; readonly elem: JsonValue }
  /** An element was removed from a set. */
  | { readonly type: 'remove'; readonly path: Path; readonly elem: JsonValue }
  /** Elements of a list, or text, were inserted at an index. */
  | { readonly type: 'insert'; readonly path: Path; readonly index: number; readonly value: JsonValue }
  /** List elements, or UTF-16 units of a text, were deleted starting at an index. */
  | { readonly type: 'delete'; readonly path: Path; readonly index: number; readonly count: number }
