/** Formats outlive their text, because an undo may bring it back. A purge drops them, with link targets and images. */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Text } from '../types/text.ts'
import { Anchors, byAge, type Format, place, readFormat } from './formats.ts'
import { INSIDE, isMark, PLACE, REMOVED } from './names.ts'

/** These hold only ids, and place the text that others have typed into a deleted block. */
const STRUCTURE = [INSIDE, REMOVED, PLACE]

/** Returns the map of a rich text's formats, and the keys of those that show nowhere. Undefined for other values. */
export function deadFormats(record: Container): readonly [formats: OrMap, keys: string[]] | undefined {
  if (record[$.tag] !== tags.struct) return undefined
  const text = record[$.find]?.('text', tags.text) as Text | undefined
  const formats = record[$.find]?.('formats', tags.ormap) as OrMap | undefined
  if (!text || !formats) return undefined
  const anchors = new Anchors(text)
  const all = formats.keys().flatMap((key) => readFormat(formats, key, anchors) ?? [])
  for (const format of all) place(format, text)
  const removals = all.filter(({ name, value }) => value === null && isMark(name)).sort((a, b) => a.from - b.from)
  const isDead = (format: Format): boolean => {
    let from = format.from
    for (const each of removals) {
      if (each.name === format.name && each.from <= from && byAge(format, each) < 0) from = Math.max(from, each.to)
    }
    return from >= Math.min(format.to, text.length)
  }
  const dead = all.filter((format) => format.value !== null && !STRUCTURE.includes(format.name) && isDead(format))
  return [formats, dead.map(({ key }) => key)]
}
