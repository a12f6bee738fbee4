/** Scans the children of a loaded state without creating their containers, so that they can stay encoded. */

import type { JsonValue } from '../codec/json.ts'
import * as limits from '../limits.ts'
import type { Container, Decoder, Encoder } from './container.ts'
import type { Apply } from './contract.ts'
import { type LazyContainer, setDeferral } from './lazy-container.ts'
import * as $ from './members.ts'
import { readPart } from './parts.ts'
import * as tags from './tags.ts'
import { ALL_PASSED, copyUnread, openUnread, readUnread, type Unread } from './unread.ts'

/** Optional methods for lazy decoding. Not part of `Container`, whose published type must stay compatible. */
interface PartReader {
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

const deferral = { skip: defer, open, write }

/** Lets maps and nested records stay encoded after loading. Called by the code that creates them. */
export function enableDeferral(): void {
  setDeferral(deferral)
}

function defer(container: LazyContainer, input: Decoder): Apply | undefined {
  const unread = container[$.place].parent && container.isBottom() ? skip(container, input) : undefined
  if (!unread) return undefined
  return () => {
    container[$.unread] = unread
  }
}

function open(container: LazyContainer, unread: Unread): void {
  container[$.unread] = undefined
  try {
    openUnread(unread, (input) => container[$.readContent](input))
  } catch (error) {
    container[$.unread] = unread
    throw error
  }
}

/** Returns still-encoded content as JSON, if that is possible without creating containers. */
export function unreadJson(container: LazyContainer): JsonValue | undefined {
  const unread = container[$.unread]
  return unread && readUnread(unread, (input) => container[$.jsonIn]?.(input))
}

function write(container: LazyContainer, out: Encoder, unread: Unread): void {
  if (copyUnread(out, unread)) return
  // Decode into a temporary container, so that taking a snapshot does not keep every decoded record in memory.
  const temporary = out.site.types?.(container[$.tag], container[$.place]) as LazyContainer | undefined
  if (temporary) openUnread(unread, (input) => temporary[$.readContent](input))
  const source = temporary ?? container
  source[$.writeContent](out)
}

function skip(container: Container, input: Decoder): Unread | undefined {
  const { reader, partEnd } = input
  const { at } = reader
  const isPassed = input.selfContained === ALL_PASSED
  // Never defer an empty value, because deferred content is assumed to be non-empty.
  const isEmpty = reader.bytes.subarray(at, partEnd).every((byte) => byte === 0)
  if (!isEmpty && (isPassed || pass(container, input))) {
    if (!isPassed && reader.at !== partEnd) reader.invalid('invalid length')
    reader.at = partEnd
    return { input, at, end: partEnd }
  }
  reader.at = at
  return undefined
}

/** See `PartReader`. Consumes nothing and returns undefined for a type that needs no scan. */
function pass(container: Container & Partial<PartReader>, input: Decoder): boolean | undefined {
  if (container[$.tag] !== tags.struct) return container[$.pass]?.(input)
  const { reader } = input
  for (let left = reader.count(3); left > 0; left -= 1) {
    reader.skip(reader.varint(limits.keyBytesMax))
    if (!passPart(input, container, reader.byte(), container[$.place].removable)) return false
  }
  return true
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
    const passes = pass(child, input)
    if (!passes) input.reader.at = input.partEnd
    return passes !== false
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
