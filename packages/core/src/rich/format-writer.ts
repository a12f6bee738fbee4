/** Writes formats over ranges of a rich text. */

import { isSameJson } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { unrecorded } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { after, repeatedTime, type Stamp } from '../kernel/registers/writes.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import { SELF } from '../kernel/site.ts'
import { pushTo } from '../lists.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Text } from '../types/text.ts'
import { MARKER, MARKER_BEFORE } from './blocks.ts'
import type { Format, Wanted } from './formats.ts'
import { typeHistory } from './merge/empty-blocks.ts'
import { isSource } from './merge/inherited.ts'
import { historyOf, unchangedAttributes } from './merge/values.ts'
import { INSIDE, isMark, TYPE } from './names.ts'
import type { RichIndex } from './rich-index.ts'
import { coveredBy } from './runs.ts'
import { tableHistory } from './tables/in-table.ts'

const authorOf = (key: string): string => key.split('.')[1] as string

export class FormatWriter {
  readonly index: RichIndex
  readonly text: Text
  readonly #formats: OrMap
  readonly #newId: () => string
  /** Whether text that is typed at the end of a format gets that format too. */
  readonly #grows: (name: string) => boolean

  constructor(index: RichIndex, formats: OrMap, newId: () => string, grows: (name: string) => boolean) {
    this.index = index
    this.text = index.text
    this.#formats = formats
    this.#newId = newId
    this.#grows = grows
  }

  /** Writes several formats in order, merging adjacent ranges that have the same value. */
  writeAll(wanted: readonly Wanted[]): void {
    if (wanted.length === 0) return
    const byName = new Map<string, Wanted[]>()
    for (const each of this.#joined(wanted)) pushTo(byName, each.name, each)
    const present = new Map<string, Format[]>()
    const first = wanted.reduce((begin, { from }) => Math.min(begin, from), Infinity)
    const last = wanted.reduce((end, { to }) => Math.max(end, to), 0)
    // Exclude formats that start at the end of the range, where the formats of deleted blocks accumulate.
    for (const format of this.index.formats.over(first, last - 1)) pushTo(present, format.name, format)
    for (const [name, values] of byName) {
      values.sort((a, b) => a.from - b.from)
      const ranges = values.map(({ from, to }) => ({ start: from + 1, end: to }))
      const covering = coveredBy(present.get(name) ?? [], ranges)
      for (const [i, value] of values.entries()) this.#write(value, covering[i] as Format[])
    }
  }

  /** Writes a value over a range. Null clears it. */
  write(wanted: Wanted): void {
    this.writeAll([wanted])
  }

  /** @param present existing formats of the same name in the range. Fully covered ones are replaced. */
  #write(wanted: Wanted, present: readonly Format[]): void {
    const { name, value, from, to } = wanted
    const { site } = this.#formats[$.place]
    let isNeeded = value !== null
    const overwritten = present.filter((format) => format.to > from && format.from < to)
    const isPlain = isReproducible(this.#formats)
    const inherited = !isPlain && this.#grows(name) ? unchangedAttributes(wanted, overwritten) : []
    const isReplaced = (format: Format): boolean =>
      format.from >= from && format.to <= to && !isSource(format, wanted, inherited)
    let timeMicros = wanted.yields && overwritten.every(isReplaced) ? repeatedTime(0, site.time()) : 0
    for (const format of overwritten) {
      if (isReplaced(format)) this.#formats.remove(format.key)
      else {
        isNeeded = true
        const { write } = format
        // A migration has the earliest possible timestamp. Raise it so that the new format wins over existing ones.
        if (site.migration && (write.timeMicros > site.time() || write.dot.actor > site.actors.id(SELF))) {
          timeMicros = Math.max(timeMicros, after(write.timeMicros))
        }
      }
    }
    if (!isNeeded) return
    const key = this.#newId()
    const times = isPlain ? undefined : this.#historyOf(wanted, overwritten, key)
    const history = inherited.length > 0 ? { ...times, inherited } : times
    this.add({ ...wanted, history }, key, timeMicros > 0 ? { timeMicros } : undefined)
  }

  #historyOf(wanted: Wanted, overwritten: readonly Format[], key: string): Format['history'] {
    if (wanted.name === TYPE && wanted.value !== null && wanted.from >= 0)
      return typeHistory(this.text.slice(wanted.from, wanted.to))
    if (wanted.name !== INSIDE) return historyOf(wanted, overwritten, this.#formats[$.place].site, authorOf(key))
    return tableHistory(this.index.containers.around(wanted.value?.toString()), overwritten)
  }

  /** Moves the end of a format back to `to`, keeping its timestamp. */
  shorten(format: Format, to: number): void {
    const { key, write } = format
    const value = (write.value as readonly JsonValue[]).with(3, this.#end({ ...format, to }, authorOf(key)))
    this.remove(format)
    this.#formats.setLww(key, value, { timeMicros: write.timeMicros })
  }

  remove({ key }: Format): void {
    this.#formats.remove(key)
  }

  /** Adds a format without removing overlapping ones, or replaces the format under `key`. */
  add(wanted: Wanted, key: string = this.#newId(), stamp?: Stamp): void {
    const author = authorOf(key)
    const { name, value, from, history } = wanted
    const format = [name, value, this.#begin(from, author), this.#end(wanted, author)]
    this.#formats.setLww(key, history ? [...format, history] : format, stamp)
  }

  /** Makes undo add a format, and redo remove it. `last` is the id of its last character, which may be deleted. */
  addOnUndo({ name, value, from }: Omit<Wanted, 'to'>, last: number): void {
    const key = this.#newId()
    const author = authorOf(key)
    const format = [name, value, this.#begin(from, author), this.index.anchors.name(last, true, author)]
    unrecorded(this.#formats, () => this.#formats.setLww(key, format))
    this.#formats.remove(key)
  }

  #joined(wanted: readonly Wanted[]): Wanted[] {
    const last = new Map<string, Wanted>()
    const done: Wanted[] = []
    for (const each of wanted) {
      const before = last.get(each.name)
      const isNext = before !== undefined && isSameJson(before.value, each.value) && this.#isBeside(before, each)
      if (before && !isNext) done.push(before)
      last.set(each.name, isNext ? { ...before, to: each.to } : each)
    }
    return [...done, ...last.values()]
  }

  /** Whether two ranges are adjacent. For inline marks, a block marker between them is ignored. */
  #isBeside({ name, to }: Wanted, { from }: Wanted): boolean {
    return from === to || (isMark(name) && from === to + 1 && this.text.slice(to, from) === MARKER)
  }

  #begin(from: number, author: string): string {
    return from < 0 ? '' : this.index.anchors.write(from, false, author)
  }

  #end({ name, from, to }: Wanted, author: string): string {
    const { anchors, text } = this.index
    if (this.#grows(name)) return to >= text.length ? '' : anchors.write(to, false, author)
    // An empty first block has no character to anchor to, because it has no start marker.
    return from < 0 && to === 0 ? MARKER_BEFORE : anchors.write(to - 1, true, author)
  }
}
