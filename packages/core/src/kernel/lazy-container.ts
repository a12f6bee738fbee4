/**
 * Maps and records that stay encoded after a document is loaded, until they are first accessed. This applies only to
 * the document's own stored state; see `unread.ts`.
 */
import type { JsonValue } from '../codec/json.ts'
import { CausalContainer } from './causal-container.ts'
import type { Decoder, Encoder } from './container.ts'
import type { Apply } from './contract.ts'
import * as $ from './members.ts'
import type { Unread } from './unread.ts'

interface Deferral {
  /** Skips a block that can be decoded lazily. Otherwise consumes nothing and returns undefined. */
  skip(container: LazyContainer, input: Decoder): Apply | undefined
  /** Decodes a container that `skip` has left encoded. */
  open(container: LazyContainer, unread: Unread): void
  /** Writes the whole state of such a container. */
  write(container: LazyContainer, out: Encoder, unread: Unread): void
}

/** Undefined in a program without maps or nested records, as the root is always decoded. See `deferral.ts`. */
let deferral: Deferral | undefined

export function setDeferral(given: Deferral): void {
  deferral = given
}

export abstract class LazyContainer extends CausalContainer {
  /** The content, while it has not been decoded. @internal */
  protected [$.unread]: Unread | undefined = undefined

  /** Validates an encoded block and returns a function that merges it. @internal */
  protected abstract [$.readContent](input: Decoder): Apply
  /** Writes the whole state in canonical form. @internal */
  protected abstract [$.writeContent](out: Encoder): void

  /** @internal */
  [$.jsonIn]?(input: Decoder): JsonValue | undefined

  /** Decodes the content if it is still encoded. Throws `CORE_DECODE_*` if it is corrupt. @internal */
  protected [$.ensureRead](): void {
    if (deferral && this[$.unread]) deferral.open(this, this[$.unread])
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    const skipped = deferral && input.lazy && deferral.skip(this, input)
    if (skipped) return skipped
    // Decode the stored state now, so that corruption is detected before the block is applied.
    this[$.ensureRead]()
    return this[$.readContent](input)
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    if (deferral && this[$.unread]) deferral.write(this, out, this[$.unread])
    else this[$.writeContent](out)
  }

  /** @internal */
  [$.clear](): void {
    this[$.unread] = undefined
  }
}
