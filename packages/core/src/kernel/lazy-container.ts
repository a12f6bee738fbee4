/**
 * Maps and records that stay encoded after a document is loaded, until they are first accessed. This applies only to
 * the document's own stored state; see `unread.ts`.
 */
import type { JsonValue } from '../codec/json.ts'
import { CausalContainer } from './causal-container.ts'
import type { Container, Decoder, Encoder } from './container.ts'
import type { Apply } from './contract.ts'
import * as $ from './members.ts'
import { openUnread, readUnread, type Unread } from './unread.ts'

/** Set by `enableDeferral`. Empty in a program without maps or nested records, as the root is always decoded. */
export const deferral: {
  /** Skips a block that can be decoded lazily and returns its range. Otherwise consumes nothing. */
  skip?(container: Container, input: Decoder): Unread | undefined
  /** Writes the whole state of a container that `skip` has left encoded. */
  write?(container: LazyContainer, out: Encoder, unread: Unread): void
} = {}

export abstract class LazyContainer extends CausalContainer {
  #unread: Unread | undefined = undefined

  /** Validates an encoded block and returns a function that merges it. @internal */
  protected abstract [$.readContent](input: Decoder): Apply
  /** Writes the whole state in canonical form. @internal */
  protected abstract [$.writeContent](out: Encoder): void

  /** @internal */
  [$.jsonIn]?(input: Decoder): JsonValue | undefined

  /** Whether the content has not been decoded yet. @internal */
  protected get [$.isUnread](): boolean {
    return this.#unread !== undefined
  }

  /** Decodes the content if it is still encoded. Throws `CORE_DECODE_*` if it is corrupt. @internal */
  protected [$.ensureRead](): void {
    if (this.#unread) this.#open(this.#unread)
  }

  #open(unread: Unread): void {
    this.#unread = undefined
    try {
      openUnread(unread, (input) => this[$.readContent](input))
    } catch (error) {
      this.#unread = unread
      throw error
    }
  }

  /** Returns still-encoded content as JSON, if that is possible without creating containers. @internal */
  protected [$.unreadJson](): JsonValue | undefined {
    return this.#unread && readUnread(this.#unread, (input) => this[$.jsonIn]?.(input))
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    if (input.lazy && this[$.place].parent && this.isBottom()) {
      const unread = deferral.skip?.(this, input)
      if (unread) {
        return () => {
          this.#unread = unread
        }
      }
    }
    // Decode the stored state now, so that corruption is detected before the block is applied.
    this[$.ensureRead]()
    return this[$.readContent](input)
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    if (this.#unread) deferral.write?.(this, out, this.#unread)
    else this[$.writeContent](out)
  }

  /** @internal */
  [$.clear](): void {
    this.#unread = undefined
  }
}
