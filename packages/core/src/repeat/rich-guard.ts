/** Detects rich text edits that depend on blocks or characters that the target lacks. */
import { MARKER, PARAGRAPH } from '../rich/blocks.ts'
import { Anchors, byAge, type Format, place, readFormat } from '../rich/formats.ts'
import { BLOCK, INSIDE, TYPE } from '../rich/names.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Text } from '../types/text.ts'
import * as $ from './keys.ts'
import { type EditedRange, type IdMap, isSame, type Target, type Typing } from './target.ts'
import { idsOf, predecessor } from './typing.ts'

const textOf = (rich: Target | undefined) => rich?.[$.find]?.('text', tags.text)
const containersOf = (rich: Target) => rich[$.find]('containers', tags.ormap)?.keys() ?? []

function formatsOf(rich: Target, keys?: readonly string[]): Format[] {
  const [text, map] = [textOf(rich), rich[$.find]('formats', tags.ormap)] as unknown as [Text?, OrMap?]
  if (!text || !map) return []
  const anchors = new Anchors(text)
  const formats = (keys ?? map.keys()).flatMap((key) => readFormat(map, key, anchors) ?? [])
  for (const format of formats) place(format, text)
  return formats.sort(byAge)
}

/** Describes the block at `position`. The first block's marker is at -1. */
function blockAt(rich: Target, formats: readonly Format[], position: number) {
  const content = `${textOf(rich)?.toJSON() ?? ''}`
  const at = position === 0 ? -1 : content.lastIndexOf(MARKER, position - 1)
  const read = (wanted: string) => formats.findLast(({ name, from, to }) => name === wanted && from <= at && at < to)
  const isEmpty = (content[at + 1] ?? MARKER) === MARKER
  return { container: read(INSIDE)?.value ?? null, type: read(TYPE)?.value ?? PARAGRAPH, isEmpty }
}

/**
 * Whether text would land in another container, such as a table cell, or in a block that may hold no text, such as an
 * image. Also true if new containers follow lost ones.
 */
export function misplacesText(was: Target, is: Target, to: Target, ids: IdMap, typing: Typing | undefined): boolean {
  const [before, now, target] = [was, is, to].map(textOf)
  const typed = typing?.rangeOf(now)
  if (typing?.fieldsOf && (!typed || (before && target && followsStoredText(before, target, typed, ids)))) return false
  const [former, present] = [containersOf(was), new Set(containersOf(to))]
  if (former.some((id) => !present.has(id)) && !isSame(former, containersOf(is))) return true
  const [formats, targetFormats] = [formatsOf(was), formatsOf(to)]
  if (!before || !now || !target || formats.length + targetFormats.length === 0) return false
  const growth = now.length - before.length
  const range = typed?.growth === growth ? typed : { from: 0, end: now.length, growth }
  return [...seamsOf(before, now, range)].some(([position, next]) => {
    const last = predecessor(before, target, position, ids)
    const landing = blockAt(to, targetFormats, last === undefined ? 0 : (ids.indexIn(target, last) as number) + 1)
    const { container, type } = blockAt(was, formats, position)
    if (!isSame(container, landing.container)) return true
    return next !== MARKER && landing.isEmpty && landing.type !== type && landing.type !== PARAGRAPH
  })
}

/** Whether typing stays within a block, and only deletes or continues characters that the target has. */
function followsStoredText(before: Target, target: Target, { from, end, growth }: EditedRange, ids: IdMap): boolean {
  const content = `${before.toJSON()}`
  if (from === end && !content.slice(from, end - growth).includes(MARKER)) return true
  for (let at = from - 1; at < end - growth; at += 1) {
    if ((content[at] ?? MARKER) === MARKER || ids.indexIn(target, before.idAt(at)) === undefined) return false
  }
  return true
}

/** Maps each position in `before` at which the edit inserted text, or joined a block, to the character that follows. */
function seamsOf(before: Target, now: Target, { from, end, growth }: EditedRange): Map<number, string> {
  const [former, content] = [`${before.toJSON()}`, `${now.toJSON()}`]
  const known = idsOf(before, from, Math.min(end - growth + 1, before.length))
  const indices = new Map(known.map((id, i) => [id, from + i]))
  const seams = new Map<number, string>()
  let position = from
  for (const [i, id] of idsOf(now, from, Math.min(end + 1, now.length)).entries()) {
    const [index, next] = [indices.get(id), content.charAt(from + i)]
    const isSeam = index === undefined || (next !== MARKER && former.slice(position, index).includes(MARKER))
    if (isSeam && !seams.has(position)) seams.set(position, next)
    if (index !== undefined) position = index + 1
  }
  return seams
}

/** Whether a map entry formats only blocks or characters that the target lacks. */
export function formatsLostText(is: Target, to: Target, key: string, ids: IdMap): boolean {
  if (is[$.place].step !== 'formats') return false
  const [rich, other] = [is, to].map((map) => map[$.place].parent) as unknown as [Target, Target]
  const [text, target] = [rich, other].map(textOf)
  const format = text && formatsOf(rich, [key])[0]
  if (!text || !format || format.from < 0) return false
  const isOfBlocks = format.name.startsWith(BLOCK)
  const content = `${text.toJSON()}`
  let isLost = false
  for (let at = format.from; at < Math.min(format.to, content.length); at += 1) {
    if (isOfBlocks && content[at] !== MARKER) continue
    if (target && ids.indexIn(target, text.idAt(at)) !== undefined) return false
    isLost = true
  }
  return isLost
}
