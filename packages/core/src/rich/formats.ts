/**
 * The formatting of a rich text: writes over ranges. Each is a plain value in a map, `[name, value, begin, end]`, under a key that says who wrote it.
 * Begin and end are units of the text, so nothing is put into the text itself.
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

/** A place beside a unit, which moves with it. */
export interface Anchor {
  readonly unit: number
  readonly isEnd: boolean
}

/** A write over a range, with its present place. */
export interface Format {
  readonly key: string
  readonly name: string
  readonly value: JsonValue
  /** What lets concurrent values merge, stored as a fifth element. See `merge/values.ts`. */
  readonly history?: Attributes | undefined
  readonly begin: Anchor | 'start'
  readonly end: Anchor | 'end' | 'start'
  readonly write: KeyWrite
  /** The first unit that it covers; -1 where it begins before the text, and so covers the first block. */
  from: number
  /** The unit behind the last one. */
  to: number
}

/** The text begins or ends there. */
const OUTSIDE = ''

/** Anchors as text: `>` before a unit, `<` behind it, its counter, and the name of its author where the key has another. */
export class Anchors {
  readonly #text: Text
  readonly #authors = new Map<string, number[]>()
  #known = 0

  constructor(text: Text) {
    this.#text = text
  }

  /** @param author the short name of the author in the key. */
  write(position: number, isEnd: boolean, author: string): string {
    return this.name(unitAt(this.#text, position), isEnd, author)
  }

  name(unit: number, isEnd: boolean, author?: string): string {
    const name = shortName(nameWhenWriting(this.#text[$.place].site.actors.id(dotActor(unit))))
    return `${isEnd ? '<' : '>'}${dotCounter(unit).toString(36)}${name === author ? '' : `.${name}`}`
  }

  /** Undefined for what is no anchor here: the unit may not have arrived, or somebody has written something else. */
  read(anchor: unknown, key: string): Anchor | undefined {
    const [, side, counter, name = key.split('.')[1]] =
      (typeof anchor === 'string' && /^([<>])([0-9a-z]{1,7})(?:\.([0-9a-z]+))?$/.exec(anchor)) || []
    if (name === undefined || counter === undefined) return undefined
    const number = Number.parseInt(counter, 36)
    const authors = this.#named(name)
    // All seeds have the same name: it means the one that has written in this text.
    const author =
      (authors.length > 1 ? authors.find((each) => this.#text[$.sequence].has(each, number)) : undefined) ?? authors[0]
    return author === undefined ? undefined : { unit: packDot(author, number), isEnd: side === '<' }
  }

  /** The actors with a name, in the order of their ids. */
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

/** Reads a write; undefined for what is none. */
export function readFormat(formats: OrMap, key: string, anchors: Anchors): Format | undefined {
  const [write] = formats.writes(key)
  if (write === undefined || !Array.isArray(write.value)) return undefined
  const [name, value, from, to, history] = write.value as readonly JsonValue[]
  const begin = from === OUTSIDE ? 'start' : anchors.read(from, key)
  const end = to === OUTSIDE ? 'end' : to === MARKER_BEFORE ? 'start' : anchors.read(to, key)
  if (typeof name !== 'string' || value === undefined || begin === undefined || end === undefined) return undefined
  return { key, name, value, history: isObject(history) ? history : undefined, begin, end, write, from: 0, to: 0 }
}

/** Finds the present place of a write. */
export function place(format: Format, text: Text): void {
  const { begin, end } = format
  format.from = begin === 'start' ? -1 : (sideOf(text, begin.unit, begin.isEnd) ?? 0)
  if (end === 'start') format.to = 0
  else format.to = end === 'end' ? Number.POSITIVE_INFINITY : (sideOf(text, end.unit, end.isEnd) ?? 0)
}

/** The youngest last: of writes of one name over one unit that one shows. Those of one change are in the order of the counters in their keys. */
export function byAge({ key: a, write: one }: Format, { key: b, write: other }: Format): number {
  const order = one.timeMicros - other.timeMicros || compareUtf8(one.dot.actor, other.dot.actor)
  return order || one.dot.counter - other.dot.counter || a.length - b.length || compareUtf8(a, b)
}
