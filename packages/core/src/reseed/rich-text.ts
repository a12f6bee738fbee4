/** Pairs the formats and containers of a seeded rich text with stored ones, by the characters that they cover. */
import type { JsonValue } from '../codec/json.ts'
import type { Pair } from '../diff/sequence.ts'
import * as $ from '../kernel/members.ts'
import type { Target } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import { firstWhere } from '../lists.ts'
import { formatsOf, headAt, mapOf, PARENT, pathOf, textOf } from '../repeat/rich/stored.ts'
import { MARKER_BEFORE } from '../rich/blocks.ts'
import { Anchors, type Format, OUTSIDE } from '../rich/formats.ts'
import { INSIDE } from '../rich/names.ts'
import { takenIds } from '../types/new-ids.ts'
import type { Text } from '../types/text.ts'
import type { Grafting, Versions } from './grafting.ts'
import { rewind } from './rewind.ts'
import { type Range, TextComparison } from './text.ts'

export const isRichText = (struct: Target): boolean => !!textOf(struct) && formatsOf(struct).length > 0

const overlapping = (formats: readonly Format[], [from, end]: Range): Format[] =>
  formats.filter((format) => format.from < end && format.to > from)

export function compareRichTexts(versions: Versions, grafting: Grafting): void {
  const { own, edited, stored } = versions
  const storedText = stored[$.childAt]('text', tags.text) as Target
  rewind(textOf(own) as Target, storedText)
  const formats = [formatsOf(own), formatsOf(stored)] as const
  const texts = {
    own: textOf(own) as Target,
    edited: textOf(edited),
    stored: storedText,
  }
  const { lines, characters } = new TextComparison(texts, grafting, {
    contentOf: (passage) => overlapping(formats[0], passage).map(({ value }) => value),
    write: (passage, at) => formatPassage(stored, overlapping(formats[0], passage), passage, at, grafting),
  })
  for (const [a, b] of lines) {
    const others = pathOf(mapOf(stored, 'containers'), headAt(formats[1], b).get(INSIDE))
    const path = pathOf(mapOf(own, 'containers'), headAt(formats[0], a).get(INSIDE))
    if (path.length === others.length)
      for (const [i, id] of path.entries()) grafting.names.pair(id, others[i] as string)
  }
  pairFormats(formats, characters, grafting)
  offerContainers(versions, grafting)
}

function pairFormats(formats: readonly [Format[], Format[]], characters: readonly Pair[], { names }: Grafting): void {
  const keyOf = ({ name, from, to }: Format, side: 0 | 1): string | undefined => {
    const rankOf = (at: number): number => firstWhere(characters.length, (i) => (characters[i] as Pair)[side] >= at)
    const [first, end] = [from < 0 ? from : rankOf(from), rankOf(to)]
    return first === end ? undefined : `${first} ${end} ${name}`
  }
  const stored = new Map(
    formats[1].filter(({ key }) => names.isMade(key)).map((format) => [keyOf(format, 1), format.key]),
  )
  for (const format of formats[0]) {
    const other = stored.get(keyOf(format, 0) ?? '')
    if (other) names.pair(format.key, other)
  }
}

function offerContainers({ own, stored }: Versions, grafting: Grafting): void {
  const { ids } = grafting.again
  const [source, target] = [mapOf(own, 'containers'), stored[$.childAt]('containers', tags.ormap) as Target]
  for (const id of source?.keys() ?? []) {
    if (!grafting.names.isMade(id) || target.has(ids.renamed(id))) continue
    const write = (): void => {
      for (const key of [id, id + PARENT]) {
        const value = source?.getLww(key)
        if (value !== undefined) target.setLww(ids.renamed(key), ids.renamed(value))
      }
    }
    grafting.offer({ id, isEdited: false, content: source?.getLww(id + PARENT), write })
  }
}

/** Gives a grafted passage its own formats, in place of those into whose ranges it was inserted. */
function formatPassage(rich: Target, formats: readonly Format[], [from, end]: Range, at: number, grafting: Grafting) {
  const [anchors, newId] = [new Anchors(textOf(rich) as unknown as Text), takenIds(rich)]
  const write = (name: string, value: JsonValue, first: number, last: number): string => {
    const [key, shift] = [newId(), at - from]
    const begin = first < 0 ? OUTSIDE : anchors.write(first + shift, false, '')
    const close = last < 0 ? MARKER_BEFORE : anchors.write(last + shift, true, '')
    rich[$.childAt]('formats', tags.ormap)?.setLww(key, [name, grafting.again.ids.renamed(value), begin, close])
    return key
  }
  for (const { name } of overlapping(formatsOf(rich), [at, at + end - from])) write(name, null, from, end - 1)
  for (const { key, name, value, ...range } of formats) {
    grafting.names.pair(key, write(name, value, Math.max(range.from, from), Math.min(range.to, end) - 1))
  }
}
