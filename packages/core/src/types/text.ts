/**
 * Text: a collaboratively edited string in Fugue order (Weidner and Kleppmann, "The art of the fugue", 2023).
 *
 * Positions count UTF-16 code units, as in a JavaScript string, and must not fall inside a surrogate pair. Conflicts:
 * concurrent insertions at one position never interleave, whether typed forwards or backwards; an insertion into
 * concurrently deleted text survives. Space: the visible text, plus a few numbers per run of ids, including deleted
 * runs. This type has no formatting (bold, links).
 */

import type { Actor } from '../causality/actor.ts'
import { Text as TextContainer } from '../containers/text.ts'
import { withCodec } from '../kernel/causal-codec.ts'
import type { Place } from '../kernel/container.ts'
import { loadEncoded } from '../kernel/standalone.ts'

export type { TextObserver } from '../containers/text-content.ts'

export interface Text extends TextContainer {}

/**
 * The handle of a `text()` field: a plain string that merges concurrent edits without interleaving them. Positions
 * count UTF-16 code units, and must not fall inside a surrogate pair.
 * @class
 */
export const Text: {
  new (at: Actor | Place): Text
  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  decode(bytes: Uint8Array, actor: Actor): Text
} = /* @__PURE__ */ Object.assign(/* @__PURE__ */ withCodec(TextContainer), {
  decode: (bytes: Uint8Array, actor: Actor) => loadEncoded(new TextContainer(actor), bytes),
})
