/**
 * Formats and containers outlive their text, because an undo may bring it back. A purge drops the formats, with link
 * targets and images, and the attributes of the containers.
 */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Text } from '../types/text.ts'
import { readHead } from './blocks.ts'
import { AROUND } from './containers.ts'
import { Anchors, byAge, type Format, place, readFormat } from './formats.ts'
import { INSIDE, isMark, isSuggestion, PLACE, REMOVED } from './names.ts'

/** These hold only ids, and place the text that others have typed into a deleted block. */
const STRUCTURE = [INSIDE, REMOVED, PLACE]

type Drop = readonly [holder: OrMap, drop: () => void]

/** Returns the edits that drop what shows nowhere in a rich text. There are none for other values. */
export function deadParts(record: Container): Drop[] {
  if (record[$.tag] !== tags.struct) return []
  const text = record[$.find]?.('text', tags.text) as Text | undefined
  const formats = record[$.find]?.('formats', tags.ormap) as OrMap | undefined
  if (!text || !formats) return []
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
  const containers = record[$.find]?.('containers', tags.ormap) as OrMap | undefined
  const isFirstHidden = all.some(({ name, value, from }) => name === REMOVED && value !== null && from < 0)
  const start = isFirstHidden && text.toString().startsWith('\n') ? 0 : -1
  const live = all.filter((format) => !isDead(format) && format.to > start)
  return [
    ...dead.map(({ key }): Drop => [formats, () => formats.remove(key)]),
    ...(containers ? deadAttributes(containers, live) : []),
  ]
}

/** The type of an unused container stays, for text that others have typed into it. */
function deadAttributes(containers: OrMap, live: readonly Format[]): Drop[] {
  const used = new Set<unknown>()
  for (const { name, value } of live) {
    if (name === INSIDE || name === REMOVED) used.add(value)
    // A suggestion names containers at various depths of its value.
    else if (isSuggestion(name)) for (const [word] of JSON.stringify(value).matchAll(/[^"]+/g)) used.add(word)
  }
  for (const id of used) used.add(containers.getLww(id + AROUND))
  return containers.keys().flatMap((id): Drop[] => {
    // The keys of the root's attributes, of parents and of tables have one of these characters.
    const [write] = used.has(id) || /^:|\//.test(id) ? [] : containers.writes(id)
    const head = readHead(write?.value)
    if (!write || !head || Object.keys(head.attrs).length === 0) return []
    // A concurrent edit of the container wins.
    return [[containers, () => containers.setLww(id, { type: head.type }, { timeMicros: write.timeMicros + 1 })]]
  })
}
