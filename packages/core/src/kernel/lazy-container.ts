/**
 * Maps and records that stay encoded after a document is loaded, until they are first accessed. This applies only to
 * the document's own stored state; see `unread.ts`.
 */
import type { JsonValue } from '../codec/json.ts'
import { CausalContainer } from './causal-container.ts'
import type { Container, Decoder, Encoder } from './container.ts'
import type { Apply } from './contract.ts'
import * as $ from './members.ts'
import { readPart } from './parts.ts'
import { ALL_PASSED, copyUnread, openUnread, readUnread, type Unread } from './unread.ts'

/** Optional methods for lazy decoding. Not part of `Container`, whose published type must stay compatible. */
export interface PartReader {
  /**
   * Skips an encoded state if it can be decoded lazily: all its types are known, and it refers only to actors with
   * known dots. Otherwise returns false. Types without this method can always be decoded lazily.
   * @internal
   */
  [$.pass](input: Decoder): boolean
  /**
   * Decodes a full state directly to JSON, without side effects. Returns undefined if that requires a container.
   * @internal
   */
  [$.jsonIn]?(input: Decoder): JsonValue | undefined
}

/** Caches one container per site and type, used only to decode parts of a loaded state. */
const readers = new WeakMap<object, Map<number, Container & Partial<PartReader>>>()

export abstract class LazyContainer extends CausalContainer implements PartReader {
  #unread: Unread | undefined = undefined

  /** Validates an encoded block and returns a function that merges it. @internal */
  protected abstract [$.readContent](input: Decoder): Apply
  /** Writes the whole state in canonical form. @internal */
  protected abstract [$.writeContent](out: Encoder): void

  /** @internal */
  abstract [$.pass](input: Decoder): boolean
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
      const unread = this.#skip(input)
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

  /** Skips a block that can be decoded lazily and returns its range. Otherwise consumes nothing. */
  #skip(input: Decoder): Unread | undefined {
    const { reader, partEnd } = input
    const { at } = reader
    const isPassed = input.selfContained === ALL_PASSED
    // Never defer an empty value, because deferred content is assumed to be non-empty.
    const isEmpty = reader.bytes.subarray(at, partEnd).every((byte) => byte === 0)
    if (!isEmpty && (isPassed || this[$.pass](input))) {
      if (!isPassed && reader.at !== partEnd) reader.invalid('invalid length')
      reader.at = partEnd
      return { input, at, end: partEnd }
    }
    reader.at = at
    return undefined
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    if (!this.#unread) this[$.writeContent](out)
    else if (!copyUnread(out, this.#unread)) {
      // Decode into a temporary container, so that taking a snapshot does not keep every decoded record in memory.
      const reader = (out.site.types?.(this[$.tag], this[$.place]) ?? this) as LazyContainer
      reader.#unread = this.#unread
      reader[$.writeContent](out)
    }
  }

  /** @internal */
  [$.clear](): void {
    this.#unread = undefined
  }
}

/** Returns the cached decode-only container for a type, or undefined if the type is unknown. */
function readerOf(parent: Container, tag: number, removable: boolean): (Container & Partial<PartReader>) | undefined {
  const { site } = parent[$.place]
  const known = readers.get(site) ?? new Map<number, Container>()
  readers.set(site, known)
  const key = 2 * tag + (removable ? 1 : 0)
  let reader = known.get(key)
  if (!reader) {
    reader = site.types?.(tag, parent[$.placeOf]('', removable))
    if (reader) known.set(key, reader)
  }
  return reader
}

/**
 * Skips a child's encoded state and returns whether it can be decoded lazily.
 * @param head reads the header that precedes the child's state.
 */
export function passPart(
  input: Decoder,
  parent: Container,
  tag: number,
  removable: boolean,
  head?: (input: Decoder) => void,
): boolean {
  const child = readerOf(parent, tag, removable)
  if (!child) return false
  const read = (): boolean => {
    head?.(input)
    const passes = !child[$.pass] || child[$.pass](input)
    if (!passes || !child[$.pass]) input.reader.at = input.partEnd
    return passes
  }
  return readPart(input, { [$.read]: read })
}

/** Returns the JSON value of an empty container with the given type tag. */
export function emptyJson(parent: Container, tag: number): JsonValue {
  return readerOf(parent, tag, false)?.toJSON() ?? null
}

/** Decodes a child's encoded state to plain JSON. */
export function childJson(input: Decoder, parent: Container, tag: number, removable: boolean): JsonValue {
  const { reader } = input
  const { at } = reader
  const json = readerOf(parent, tag, removable)?.[$.jsonIn]?.(input)
  if (json !== undefined) return json
  reader.at = at
  const child = parent[$.place].site.types?.(tag, parent[$.placeOf]('', removable)) as Container
  child[$.read](input)()
  return child.toJSON()
}
