/**
 * Formats are anchored to character ids. When undo restores a list element, any rich text in it gets new ids, so its
 * formats, including those in older undo steps, are re-anchored to the copied characters.
 */
import { dotActor, dotCounter } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Anchoring, Container, Transfer } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { type CopiedWrites, withTime } from '../kernel/registers/writes.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Text } from '../types/text.ts'
import { addHidden } from './block-ends.ts'
import { Anchors } from './formats.ts'
import { PLACE } from './names.ts'
import { sideOf, unitAt } from './units.ts'

const anchorsByText = new WeakMap<Text, Anchors>()

export const anchoring: Anchoring = {
  isAnchored: (sequence) => sequence[$.tag] === tags.text && sequence[$.place].step === 'text',

  copied(text) {
    const formats = text[$.place].parent?.[$.find]?.('formats', tags.ormap) as OrMap | undefined
    if (!formats) return
    for (const key of formats.keys()) {
      const { value = null, timeMicros = 0 } = formats.writes(key)[0] ?? {}
      const now = rewritten(text as Text, key, value)
      if (now === value) continue
      // Keep the timestamp, which orders overlapping formats. Remove the old entry so it cannot beat the new one.
      formats.remove(key)
      formats.setLww(key, now, { timeMicros })
    }
  },

  rewrite(container, inverse) {
    const [does, first, second, third, ...rest] = inverse as readonly [string, JsonValue, JsonValue, ...JsonValue[]]
    const { parent, step } = container[$.place]
    const text = textOf(does === 'write' ? parent : container)
    if (!text) return inverse
    const all = (key: string, formats: JsonValue | undefined): JsonValue[] =>
      (formats as JsonValue[]).map((format) => rewritten(text, key, format))
    if (does === 'write') return [does, ...all(`${step}`, [first]), all(`${step}`, second), third as JsonValue, ...rest]
    if (does !== 'restore' || second !== tags.lww) return inverse
    const copied = withTime(third as CopiedWrites)
    return [does, first, second, { ...copied, values: all(`${first}`, copied.values) }, ...rest]
  },

  transfer: (transfer, value) => withAnchors(value, (anchor) => transferred(transfer, anchor)),
}

/** Returns the text that a `formats` map belongs to, or undefined for other containers. */
export function textOf(formats: Container | undefined): Text | undefined {
  const place = formats?.[$.place]
  return place?.step === 'formats' ? (place.parent?.[$.find]?.('text', tags.text) as Text | undefined) : undefined
}

/** Re-anchors a format to the character ids of this text. Returns the same object if nothing changes. */
function rewritten(text: Text, key: string, format: JsonValue): JsonValue {
  return withAnchors(format, (anchor) => anchorOfCopy(text, key, anchor))
}

export function withAnchors(format: JsonValue, replace: (anchor: JsonValue) => string | undefined): JsonValue {
  if (!Array.isArray(format)) return format
  const firstAnchor = format[0] === PLACE ? 1 : 2
  const now = format.map((part, i) => (i < firstAnchor ? part : (replace(part) ?? part)))
  return now.some((part, i) => part !== format[i]) ? now : format
}

function anchorsOf(text: Text): Anchors {
  const anchors = anchorsByText.get(text) ?? new Anchors(text)
  anchorsByText.set(text, anchors)
  return anchors
}

function anchorOfCopy(text: Text, key: string, written: JsonValue): string | undefined {
  const anchors = anchorsOf(text)
  const anchor = anchors.read(written, key)
  const { sequence } = text.units
  let unit = anchor?.unit
  while (unit !== undefined && !sequence.has(dotActor(unit), dotCounter(unit))) {
    unit = text[$.place].site.copies?.get(unit)
  }
  return !anchor || unit === undefined || unit === anchor.unit ? undefined : anchors.name(unit, anchor.isEnd)
}

/** Maps an anchor to the same or the nearest character of the target text. Returns undefined if unchanged. */
function transferred({ from, to, key, locate, isRenamed }: Transfer, written: JsonValue): string | undefined {
  const source = textOf(from)
  const target = textOf(to)
  if (!source || !target?.length) return undefined
  const [anchor, known] = [source, target].map((text) => anchorsOf(text).read(written, key))
  const position = anchor && sideOf(source, anchor.unit, anchor.isEnd)
  if (!anchor || position === undefined || (known && !isRenamed && sideOf(target, known.unit, false) !== undefined))
    return undefined
  const { isEnd } = anchor
  for (let at = isEnd ? position - 1 : position; at >= 0 && at < source.length; at += isEnd ? -1 : 1) {
    const index = locate(target, source.idAt(at))
    if (index !== undefined) return anchorsOf(target).name(unitAt(target, index), isEnd)
  }
  // Typing at the end must stay before the anchor, so the last character cannot take its place.
  return anchorsOf(target).name(isEnd ? unitAt(target, 0) : addHidden(target, undefined, target.length), false)
}
