/**
 * Translates the formats of a rich text to its copy, which has only the visible characters. Moved and deleted blocks
 * depend on tombstones and their order, so each tombstone that a format names gets a counterpart.
 */
import { dotActor, dotCounter } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { addHidden } from '../rich/block-ends.ts'
import { withAnchors } from '../rich/copied-anchors.ts'
import { type Anchor, Anchors, byAge, type Format, place, readFormat } from '../rich/formats.ts'
import { EMBEDDED, isMark } from '../rich/names.ts'
import { inOrder, unitAt } from '../rich/units.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Text } from '../types/text.ts'

export class CopiedFormats {
  /** The time of each format that is copied, by key. */
  readonly times: Map<string, number> = new Map()
  /** The keys of the formats that are not copied. */
  readonly omitted: Set<string> = new Set()
  readonly #source: Text
  readonly #anchors: Anchors
  readonly #named = new Set<number>()
  #copy: { readonly anchors: Anchors; readonly units: ReadonlyMap<number, number> } | undefined

  constructor(source: Text, map: OrMap) {
    this.#source = source
    this.#anchors = new Anchors(source)
    const formats = map.keys().flatMap((key) => readFormat(map, key, this.#anchors) ?? [])
    let last: { readonly format: Format; readonly timeMicros: number } | undefined
    for (const format of formats.sort(byAge)) {
      if (coversOnlyDeleted(format, source)) {
        this.omitted.add(format.key)
        continue
      }
      // The copy has one author, so equal times can no longer be ordered by actor.
      const step = last && last.format.write.dot.actor !== format.write.dot.actor ? 1 : 0
      last = { format, timeMicros: Math.max(format.write.timeMicros, (last?.timeMicros ?? 0) + step) }
      this.times.set(format.key, last.timeMicros)
      withAnchors(format.write.value as JsonValue, (written) => {
        const anchor = this.#read(written, format.key)
        if (anchor) this.#named.add(anchor.unit)
        return undefined
      })
    }
  }

  /** Returns a format with anchors in `target`, which must have the visible characters of the source. */
  translate(key: string, format: JsonValue, target: Text): JsonValue {
    this.#copy ??= { anchors: new Anchors(target), units: this.#pairUnits(target) }
    const { anchors, units } = this.#copy
    return withAnchors(format, (written) => {
      const anchor = this.#read(written, key)
      const unit = anchor && units.get(anchor.unit)
      return anchor && unit !== undefined ? anchors.name(unit, anchor.isEnd) : undefined
    })
  }

  /** Parses an anchor, and follows it to the character that undo has put in its place. */
  #read(written: JsonValue, key: string): Anchor | undefined {
    const anchor = this.#anchors.read(written, key)
    if (!anchor) return undefined
    const { copies } = this.#source.units
    let { unit } = anchor
    for (let copy = copies.get(unit); copy !== undefined; copy = copies.get(unit)) unit = copy
    return { ...anchor, unit }
  }

  #pairUnits(target: Text): Map<number, number> {
    const { sequence } = this.#source.units
    const units = new Map<number, number>()
    let hidden: { readonly position: number; readonly unit: number } | undefined
    for (const unit of inOrder(this.#source, [...this.#named])) {
      const position = sequence.positionOf(dotActor(unit), dotCounter(unit))
      if (sequence.isVisible(dotActor(unit), dotCounter(unit))) units.set(unit, unitAt(target, position))
      else {
        hidden = {
          position,
          unit: addHidden(target, hidden?.position === position ? hidden.unit : undefined, position),
        }
        units.set(unit, hidden.unit)
      }
    }
    return units
  }
}

/** Whether a mark or embed has lost all its text. The copy must not reveal deleted links, comments and images. */
function coversOnlyDeleted(format: Format, text: Text): boolean {
  place(format, text)
  return (isMark(format.name) || format.name === EMBEDDED) && format.from >= format.to
}
