/**
 * Struct: a fixed set of fields of any types. Used for the root of every document, and for records in lists and maps.
 *
 * In `{ title, tags, votes }`, each field resolves conflicts by its own type. A field is identified by name and type:
 * if two schema versions give a name different types, there are two fields, and each version prefers its own unless it
 * is empty. Fields unknown to the schema are also kept and replicated. Space: that of the fields. Fields cannot be
 * removed (see `OrMap`).
 */

import type { Actor } from '../causality/actor.ts'
import { Struct as StructContainer } from '../containers/struct.ts'
import { withCodec } from '../kernel/causal-codec.ts'
import type { Place } from '../kernel/container.ts'

export { checkKey, type ViewClass } from '../containers/struct.ts'

export interface Struct extends StructContainer {}

/**
 * A record with fixed fields, each of which merges by its own type. The root of a document is one.
 * @class
 */
export const Struct: new (at: Actor | Place) => Struct = /* @__PURE__ */ withCodec(StructContainer)
