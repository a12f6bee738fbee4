/**
 * A map of plain values, for documents that a library keeps for its own use. It has the encoding and the patches of an
 * `OrMap`, and the same `KeyedWrites` stores and merges its values. It has no nested containers and no undo, which make
 * up most of the code of a map. A container that another replica puts under a key counts as an unknown type.
 */

import { type JsonValue, normalizeJson } from '../codec/json.ts'
import { checkKey } from '../containers/struct.ts'
import { CausalContainer } from '../kernel/causal-container.ts'
import { type Container, type Decoder, type Encoder, emit } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { NONE } from '../kernel/key-rows.ts'
import * as $ from '../kernel/members.ts'
import { hasExtension, ListOrder, skipPart } from '../kernel/parts.ts'
import { KeyedWrites } from '../kernel/registers/keyed-writes.ts'
import type { Stamp } from '../kernel/registers/writes.ts'
import { readWrites } from '../kernel/registers/writes-delta.ts'
import type { Repeater } from '../kernel/repetition.ts'
import type { Spec } from '../kernel/spec.ts'
import * as limits from '../limits.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'
import { repeatKeys } from './repeated-keys.ts'
import { WrittenValue } from './written-value.ts'

/** The handle of a `plainMap` field. In a document that knows all types, it is an `OrMap`. */
export type PlainValues = Pick<OrMap, 'has' | 'keys' | 'getLww' | 'setLww' | 'remove'>

export const plainMap = (): Spec<PlainValues> => ({
  tag: tags.ormap,
  resettable: true,
  create: (place) => new PlainMap(place),
  handle: (container) => container as PlainMap,
})

export class PlainMap extends CausalContainer implements PlainValues {
  /** @internal */
  readonly [$.tag]: number = tags.ormap
  readonly #writes = new KeyedWrites()

  has(key: string): boolean {
    return this.#writes.has(key)
  }

  keys(): string[] {
    return this.#writes.keys().sort()
  }

  getLww(key: string): JsonValue | undefined {
    return this.#writes.value(key)
  }

  setLww(key: string, value: JsonValue, stamp?: Stamp): void {
    const normal = normalizeJson(value)
    const row = this.#writes.head(key)
    if (row === NONE) checkKey(key)
    this[$.touch]()
    this.#writes.set(this[$.place].site, key, row, normal, stamp)
    this.#tell(key)
  }

  remove(key: string): boolean {
    if (!this.has(key)) return false
    this[$.touch]()
    this.#writes.remove(this[$.place].site, key)
    this.#tell(key)
    return true
  }

  toJSON(): JsonValue {
    return Object.fromEntries(this.keys().map((key) => [key, this.getLww(key) as JsonValue]))
  }

  #tell(key: string): void {
    emit(this, (path) => {
      const value = this.getLww(key)
      return value === undefined
        ? { type: 'unset', path: [...path, key] }
        : { type: 'set', path: [...path, key], value }
    })
  }

  isBottom(): boolean {
    return this.#writes.isBottom(this[$.place].site)
  }

  /** @internal */
  override [$.find](step: string | number, tag: number = tags.lww): Container | undefined {
    const write = tag === tags.lww ? this.#writes.winner(`${step}`) : undefined
    return write && new WrittenValue(this[$.placeOf](step, true), write)
  }

  /** @internal */
  override [$.visitTags](visit: (dot: number) => void): void {
    this.#writes.visitTags(visit)
  }

  /** @internal */
  [$.mentions](actor: number): boolean {
    return this.#writes.mentions(this[$.place].site, actor)
  }

  /** @internal */
  [$.reset](): void {
    for (const key of this.keys()) this.remove(key)
  }

  /** @internal */
  [$.clear](): void {
    this.#writes.clear()
  }

  /** @internal */
  [$.writePending](out: Encoder): void {
    this.#writes.writePending(out)
    out.writer.varint(NO_CONTAINERS)
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    this.#writes.writeState(out)
    out.writer.varint(NO_CONTAINERS)
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    const delta = readWrites(input)
    skipContainers(input)
    return () => {
      const changed = new Set<string>()
      this.#writes.join(input, delta, this[$.place].site.patches && ((key) => changed.add(key)))
      for (const key of changed) this.#tell(key)
    }
  }

  /** @internal */
  [$.repeater](): Repeater {
    return repeatKeys
  }
}

const NO_CONTAINERS = 0

function skipContainers(input: Decoder): void {
  const { reader, context } = input
  const order = new ListOrder(reader, context !== undefined)
  for (let left = reader.count(4); left > 0; left -= 1) {
    const [key, tag] = [reader.string(limits.keyBytesMax), reader.byte()]
    if (tag === tags.lww) reader.invalid('unexpected type')
    order.pass(key, tag)
    skipPart(input)
  }
  // Format 2 appends what it records about removed containers.
  if (hasExtension(input)) {
    reader.at = input.partEnd
    input.opaque = true
  }
}
