/** Indexes the current positions of a rich text's lines and formats. Each text edit costs O(formats). */

import type { OrMap } from '../types/or-map.ts'
import type { Text } from '../types/text.ts'
import { type Edit, FormatTable } from './format-table.ts'
import { Anchors, type Format, place, readFormat } from './formats.ts'
import { Lines } from './lines.ts'
import { INSIDE, isSuggestion, PLACE, REMOVED } from './names.ts'

/** The names of the formats that determine where blocks are displayed. */
const LAYOUT: ReadonlySet<string> = new Set([INSIDE, PLACE, REMOVED])
/** With more pending text edits than this, the index is rebuilt instead of updated. */
const EDITS_MAX = 64
/** With more pending format changes than this, the index is rebuilt instead of updated. */
const CHANGES_MAX = 1_000

export class FormatIndex {
  readonly text: Text
  readonly anchors: Anchors
  readonly #map: OrMap
  readonly #lines = new Lines()
  readonly #formats = new FormatTable()
  /** The keys of the formats that move or delete blocks. */
  readonly #rare = new Set<string>()
  /** The formats in `#rare`, cached until the next change. */
  #rareFormats: readonly Format[] | undefined
  readonly #suggested = new Set<string>()
  /** Caches whether two characters were inserted concurrently at one position, which is slow to compute. */
  readonly concurrent: Map<string, boolean> = new Map()
  #edits: Edit[] = []
  readonly #changed = new Set<string>()
  #isOld = true
  /** Incremented whenever blocks are added, deleted, moved or put into other containers. */
  #layout = 0
  #hasCopies = false

  constructor(text: Text, map: OrMap) {
    this.text = text
    this.#map = map
    this.anchors = new Anchors(text)
    const cleared = (): void => {
      this.#isOld = true
    }
    text.observer = {
      inserted: (at, units) => this.#edit(at, units.length, () => this.#lines.insert(at, units)),
      deleted: (at, count) => this.#edit(at, -count, () => this.#lines.delete(at, count)),
      copied: () => {
        this.#hasCopies = true
      },
      cleared,
    }
    map.observer = {
      changed: (key) => {
        this.#changed.add(key)
      },
      cleared,
    }
  }

  #edit(at: number, count: number, change: () => void): void {
    if (this.#isOld) return
    if (this.#edits.length === EDITS_MAX) {
      this.#isOld = true
      return
    }
    const { length } = this.#lines.all
    change()
    if (this.#lines.all.length !== length) this.#layout += 1
    this.#edits.push({ at, count })
  }

  /** All formats, with up-to-date positions. */
  get formats(): FormatTable {
    this.#refresh()
    return this.#formats
  }

  /** The formats that move or delete blocks. */
  get rare(): readonly Format[] {
    this.#refresh()
    this.#rareFormats ??= this.#those(this.#rare)
    return this.#rareFormats
  }

  /** The formats that represent suggestions. */
  get suggested(): readonly Format[] {
    return this.#those(this.#suggested)
  }

  #those(keys: ReadonlySet<string>): readonly Format[] {
    this.#refresh()
    return Array.from(keys, (key) => this.#formats.get(key) as Format)
  }

  get lines(): Lines {
    this.#refresh()
    return this.#lines
  }

  get layout(): number {
    this.#refresh()
    return this.#layout
  }

  #refresh(): void {
    const hasMoved = this.#edits.length > 0 || this.#hasCopies
    if (!this.#isOld && !hasMoved && this.#changed.size === 0) return
    this.#rareFormats = undefined
    if (this.#isOld || this.#changed.size > CHANGES_MAX) this.#load()
    else {
      if (hasMoved) this.#move()
      for (const key of this.#changed) this.#read(key)
    }
    this.#edits = []
    this.#changed.clear()
    this.#hasCopies = false
  }

  #load(): void {
    this.#isOld = false
    this.#layout += 1
    this.#lines.load(this.text.slice())
    this.#formats.clear()
    this.#rare.clear()
    this.#suggested.clear()
    this.concurrent.clear()
    for (const key of this.#map.keys()) this.#add(key)
  }

  #add(key: string): Format | undefined {
    const format = readFormat(this.#map, key, this.anchors)
    if (!format) return undefined
    place(format, this.text)
    this.#formats.set(format)
    if (format.name === PLACE || format.name === REMOVED) this.#rare.add(key)
    if (isSuggestion(format.name)) this.#suggested.add(key)
    return format
  }

  #move(): void {
    const beside = new Set(this.#edits.flatMap((edit) => this.#formats.shift(edit)))
    // Resolve all anchors again: a format on restored text may have moved to other lines, which need invalidating.
    if (this.#hasCopies) for (const format of this.#formats.all()) this.#placeAgain(format)
    for (const format of beside) {
      place(format, this.text)
      this.#formats.set(format)
    }
  }

  #placeAgain(format: Format): void {
    const { from, to } = format
    place(format, this.text)
    if (from === format.from && to === format.to) return
    this.#formats.set(format)
    this.#touch(format.name, { from, to }, format)
  }

  #touch(name: string, ...ranges: readonly Pick<Format, 'from' | 'to'>[]): void {
    if (LAYOUT.has(name)) this.#layout += 1
    for (const { from, to } of ranges) this.#lines.touch(from, to)
  }

  #read(key: string): void {
    const before = this.#formats.get(key)
    if (before) this.#touch(before.name, before)
    this.#formats.delete(key)
    this.#rare.delete(key)
    this.#suggested.delete(key)
    const format = this.#add(key)
    if (format) this.#touch(format.name, format)
  }
}
