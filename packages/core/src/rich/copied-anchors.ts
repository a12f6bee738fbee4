/**
 * Formats name units of the text by their ids. When undo restores a list element, a rich text in it is a new text with
 * other ids, so its formats, and those in older undo steps, are rewritten to name the copies of their units.
 */
import type { ActorId } from '../causality/actor.ts'
import { dotActor, dotCounter } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Anchoring, Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { type CopiedWrites, withTime } from '../kernel/register.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Text } from '../types/text.ts'
import { type Anchor, Anchors, anchorText } from './formats.ts'
import { PLACE } from './names.ts'
import { sideOf } from './units.ts'

const anchorsByText = new WeakMap<Text, Anchors>()

export const anchoring: Anchoring = {
  isAnchored: (sequence) => sequence[$.tag] === tags.text && sequence[$.place].step === 'text',

  copied(text) {
    const formats = text[$.place].parent?.[$.find]?.('formats', tags.ormap) as OrMap | undefined
    if (formats === undefined) return
    for (const key of formats.keys()) {
      const { value = null, timeMicros = 0 } = formats.writes(key)[0] ?? {}
      const now = rewritten(text as Text, key, value)
      if (now === value) continue
      // It keeps its time, which decides between overlapping formats. A write of the same time may not replace it.
      formats.remove(key)
      formats.setLww(key, now, { timeMicros })
    }
  },

  rewrite(container, inverse) {
    const [does, first, second, third, ...rest] = inverse as readonly [string, JsonValue, JsonValue, ...JsonValue[]]
    const { parent, step } = container[$.place]
    const text = textOf(does === 'write' ? parent : container)
    if (text === undefined) return inverse
    const all = (key: string, formats: JsonValue | undefined): JsonValue[] =>
      (formats as JsonValue[]).map((format) => rewritten(text, key, format))
    if (does === 'write') return [does, ...all(`${step}`, [first]), all(`${step}`, second), third as JsonValue, ...rest]
    if (does !== 'restore' || second !== tags.lww) return inverse
    const copied = withTime(third as CopiedWrites)
    return [does, first, second, { ...copied, values: all(`${first}`, copied.values) }, ...rest]
  },

  renamed(register, idOf) {
    const { parent, step } = register[$.place]
    const [text, format] = [textOf(parent), register.toJSON()]
    return (
      text &&
      withAnchors(text, `${step}`, format, ({ unit, isEnd }, i) => {
        const boundary = sideOf(text, unit, isEnd && i > 1) ?? 0
        // The nearest unit that the other text has: on the same side, or else on the other. A slot keeps its mark.
        for (const isBehind of [isEnd && i > 1, !(isEnd && i > 1)]) {
          for (let at = isBehind ? boundary - 1 : boundary; at >= 0 && at < text.length; at += isBehind ? -1 : 1) {
            const [, counter, actor] = /(\d+)@(.*)/s.exec(idOf(text.idAt(at)) ?? '') ?? []
            if (actor) return anchorText(actor as ActorId, Number(counter), i > 1 ? isBehind : isEnd)
          }
        }
        return '?'
      })
    )
  },
}

/** The text that a map has the formats of; undefined for other containers. */
function textOf(formats: Container | undefined): Text | undefined {
  const place = formats?.[$.place]
  return place?.step === 'formats' ? (place.parent?.[$.find]?.('text', tags.text) as Text | undefined) : undefined
}

/** The same format, with the ids that its units have in this text. Returns its argument if nothing differs. */
function rewritten(text: Text, key: string, format: JsonValue): JsonValue {
  return withAnchors(text, key, format, (anchor, _, anchors) => {
    const { sequence } = text.units
    let unit: number | undefined = anchor.unit
    while (unit !== undefined && !sequence.has(dotActor(unit), dotCounter(unit))) {
      unit = text[$.place].site.copies?.get(unit)
    }
    return unit === undefined || unit === anchor.unit ? undefined : anchors.name(unit, anchor.isEnd)
  })
}

/** @param replace gets each anchor with its index in the format, and returns another, or undefined to keep it. */
function withAnchors(
  text: Text,
  key: string,
  format: JsonValue,
  replace: (anchor: Anchor, index: number, anchors: Anchors) => string | undefined,
): JsonValue {
  if (!Array.isArray(format)) return format
  const anchors = anchorsByText.get(text) ?? new Anchors(text)
  anchorsByText.set(text, anchors)
  const now = format.map((part, i) => {
    const anchor = i < (format[0] === PLACE ? 1 : 2) ? undefined : anchors.read(part, key)
    return (anchor && replace(anchor, i, anchors)) ?? part
  })
  return now.some((part, i) => part !== format[i]) ? now : format
}
