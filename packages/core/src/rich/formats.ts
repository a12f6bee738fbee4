/**
 * Rich text formatting is a set of values applied to ranges. Each is a map entry `[name, value, begin, end]` whose key
 * identifies its author. `begin` and `end` refer to character ids, so the text itself contains no markup.
 */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { nameWhenWriting } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import { isObject } from '../codec/json-shapes.ts'
import { compareUtf8 } from '../codec/utf8.ts'
import * as $ from '../kernel/members.ts'
import { shortName } from '../types/new-ids.ts'
import type { KeyWrite, OrMap } from '../types/or-map.ts'
import type { Text } from '../types/text.ts'
import { type Attributes, MARKER_BEFORE } from './blocks.ts'
import { sideOf, unitAt } from './units.ts'

/** A position just before or after a character, which moves with that character. */
export interface Anchor {
  readonly unit: number
  readonly isEnd: boolean
}

/** A value applied to a range of text, with its current position. */
export interface Format {
  readonly key: string
  readonly name: string
  readonly value: JsonValue
  /** Metadata for merging concurrent values, stored as a fifth element. See `merge/values.ts`. */
  readonly history?: Attributes | undefined
  readonly begin: Anchor | 'start'
  readonly end: Anchor | 'end' | 'start'
  readonly write: KeyWrite
  /** The start index; -1 if the format starts before the text, and so applies to the first block. */
  from: number
  /** The end index, exclusive. */
  to: number
}

/** The anchor for the start or end of the whole text. */
export const OUTSIDE = ''

export type Value = Pick<Format, 'name' | 'value' | 'history'>

/** A format value to apply to a range. */
export interface Wanted extends Value {
  /** The start index; -1 includes the first block's implicit start marker. */
  readonly from: number
  /** The end index, exclusive. */
  readonly to: number
  /** Whether to backdate the write where possible, so that a format restored by undo wins over it. */
  readonly yields?: boolean | undefined
}

/** Encodes anchors as `>` (before) or `<` (after) plus a character id. The id's author defaults to the format's. */
export class Anchors {
  readonly #text: Text
  readonly #authors = new Map<string, number[]>()
  #known = 0

  constructor(text: Text) {
    this.#text = text
  }

  /** @param author the short name of the format's author, from its key. */
  write(position: number, isEnd: boolean, author: string): string {
    return this.name(unitAt(this.#text, position), isEnd, author)
  }

  name(unit: number, isEnd: boolean, author?: string): string {
    const name = shortName(nameWhenWriting(this.#text[$.place].site.actors.id(dotActor(unit))))
    return `${isEnd ? '<' : '>'}${dotCounter(unit).toString(36)}${name === author ? '' : `.${name}`}`
  }

  /** Parses an anchor. Returns undefined if it is malformed or its author is not known yet. */
  read(anchor: unknown, key: string): Anchor | undefined {
    const [, side, counter, name = key.split('.')[1]] =
      (typeof anchor === 'string' && /^([<>])([0-9a-z]{1,7})(?:\.([0-9a-z]+))?$/.exec(anchor)) || []
    if (name === undefined || counter === undefined) return undefined
    const number = Number.parseInt(counter, 36)
    const authors = this.#named(name)
    // All actors that write initial content share one short name, so pick the one that wrote this character.
    const author =
      (authors.length > 1 ? authors.find((each) => this.#text[$.sequence].has(each, number)) : undefined) ?? authors[0]
    return author === undefined ? undefined : { unit: packDot(author, number), isEnd: side === '<' }
  }

  /** Returns the actors with a given short name, sorted by id. */
  #named(name: string): readonly number[] {
    const { actors } = this.#text[$.place].site
    if (actors.ids.length < this.#known) {
      this.#authors.clear()
      this.#known = 0
    }
    for (; this.#known < actors.ids.length; this.#known += 1) {
      const short = shortName(nameWhenWriting(actors.id(this.#known)))
      this.#authors.set(short, [...(this.#authors.get(short) ?? []), this.#known].sort(actors.compare))
    }
    return this.#authors.get(name) ?? []
  }
}

/** Parses the format under a key. Returns undefined if it is missing or malformed. */
export function readFormat(formats: OrMap, key: string, anchors: Anchors): Format | undefined {
  const [write] = formats.writes(key)
  if (!write || !Array.isArray(write.value)) return undefined
  const [name, value, from, to, history] = write.value as readonly JsonValue[]
  const begin = from === OUTSIDE ? 'start' : anchors.read(from, key)
  const end = to === OUTSIDE ? 'end' : to === MARKER_BEFORE ? 'start' : anchors.read(to, key)
  if (typeof name !== 'string' || value === undefined || begin === undefined || end === undefined) return undefined
  return { key, name, value, history: isObject(history) ? history : undefined, begin, end, write, from: 0, to: 0 }
}

/** Resolves a format's anchors and updates its `from` and `to`. */
export function place(format: Format, text: Text): void {
  const { begin, end } = format
  format.from = begin === 'start' ? -1 : (sideOf(text, begin.unit, begin.isEnd) ?? 0)
  if (end === 'start') format.to = 0
  else format.to = end === 'end' ? Infinity : (sideOf(text, end.unit, end.isEnd) ?? 0)
}

/** Sorts formats oldest first; the newest wins. Formats from one change are ordered by the counter in their key. */
export function byAge({ key: a, write: one }: Format, { key: b, write: other }: Format): number {
  const order = one.timeMicros - other.timeMicros || compareUtf8(one.dot.actor, other.dot.actor)
  return order || one.dot.counter - other.dot.counter || a.length - b.length || compareUtf8(a, b)
}
