/**
 * Maps and records that stay encoded when a document is loaded, until something in them is read or changed. Only the document's own stored state is
 * treated like this; see `unread.ts`.
 */
import type { JsonValue } from '../codec/json.ts'
import { CausalContainer } from './causal-container.ts'
import type { Container, Decoder, Encoder } from './container.ts'
import type { Apply } from './contract.ts'
import * as $ from './members.ts'
import { readPart } from './parts.ts'
import { ALL_PASSED, copyUnread, openUnread, readUnread, type Unread } from './unread.ts'

/** What only some types have. Not in `Container`, since released programs compare that type. */
export interface PartReader {
  /**
   * Skips a whole state that may stay unread: this build knows all types in it, and it refers to no actors but those of known dots. Answers false for
   * any other. Types without this method need nothing but their own bytes.
   * @internal
   */
  [$.pass](input: Decoder): boolean
  /**
   * The value in a whole state as plain JSON; undefined where that takes a container. Changes nothing here.
   * @internal
   */
  [$.jsonIn]?(input: Decoder): JsonValue | undefined
}

/** Containers that only read parts of a loaded state, by type. */
const readers = new WeakMap<object, Map<number, Container & Partial<PartReader>>>()

export abstract class LazyContainer extends CausalContainer implements PartReader {
  #unread: Unread | undefined = undefined

  /** Checks an encoded block, and answers what joins it. @internal */
  protected abstract [$.readContent](input: Decoder): Apply
  /** Writes the whole state in canonical form. @internal */
  protected abstract [$.writeContent](out: Encoder): void

  /** @internal */
  abstract [$.pass](input: Decoder): boolean
  /** @internal */
  [$.jsonIn]?(input: Decoder): JsonValue | undefined

  /** Whether the content is left for later. @internal */
  protected get [$.isUnread](): boolean {
    return this.#unread !== undefined
  }

  /** Reads the content if that was left for later, and throws `CORE_DECODE_*` when it is damaged. @internal */
  protected [$.ensureRead](): void {
    if (this.#unread !== undefined) this.#open(this.#unread)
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

  /** The content as plain JSON, if that was left for later and can be told without making containers. @internal */
  protected [$.unreadJson](): JsonValue | undefined {
    return this.#unread && readUnread(this.#unread, (input) => this[$.jsonIn]?.(input))
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    if (input.lazy && this[$.place].parent !== undefined && this.isBottom()) {
      const unread = this.#skip(input)
      if (unread !== undefined) {
        return () => {
          this.#unread = unread
        }
      }
    }
    // Damage in the stored state must show now, not while this block is applied.
    this[$.ensureRead]()
    return this[$.readContent](input)
  }

  /** Skips a block that may stay unread. Answers undefined, with nothing read, for any other. */
  #skip(input: Decoder): Unread | undefined {
    const { reader, partEnd } = input
    const { at } = reader
    const isPassed = input.selfContained === ALL_PASSED
    // An empty value must be known to be empty.
    const isEmpty = reader.bytes.subarray(at, partEnd).every((byte) => byte === 0)
    if (!isEmpty && (isPassed || this[$.pass](input))) {
      if (!isPassed && reader.at !== partEnd) reader.invalid('not as announced')
      reader.at = partEnd
      return { input, at, end: partEnd }
    }
    reader.at = at
    return undefined
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    if (this.#unread === undefined) this[$.writeContent](out)
    else if (!copyUnread(out, this.#unread)) {
      // Read into another container, so that a snapshot does not leave every record of the document in memory.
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

/** A container of a type that only reads parts; undefined for a type that is not known here. */
function readerOf(parent: Container, tag: number, removable: boolean): (Container & Partial<PartReader>) | undefined {
  const { site } = parent[$.place]
  const known = readers.get(site) ?? new Map<number, Container>()
  readers.set(site, known)
  const key = 2 * tag + (removable ? 1 : 0)
  let reader = known.get(key)
  if (reader === undefined) {
    reader = site.types?.(tag, parent[$.placeOf]('', removable))
    if (reader !== undefined) known.set(key, reader)
  }
  return reader
}

/**
 * Skips the part of a child that may stay unread. Answers false for any other.
 * @param head reads what the part has before the state of the child.
 */
export function passPart(
  input: Decoder,
  parent: Container,
  tag: number,
  removable: boolean,
  head?: (input: Decoder) => void,
): boolean {
  const child = readerOf(parent, tag, removable)
  if (child === undefined) return false
  const read = (): boolean => {
    head?.(input)
    const passes = child[$.pass] === undefined || child[$.pass](input)
    if (!passes || child[$.pass] === undefined) input.reader.at = input.partEnd
    return passes
  }
  return readPart(input, { [$.read]: read })
}

/** What a child of a type is as plain JSON while nothing was written in it. */
export function emptyJson(parent: Container, tag: number): JsonValue {
  return readerOf(parent, tag, false)?.toJSON() ?? null
}

/** The value of a child in a block as plain JSON. */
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
