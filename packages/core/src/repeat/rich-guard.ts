/** Detects rich text edits that depend on blocks or characters that the target lacks. */
import { MARKER } from '../rich/blocks.ts'
import { Anchors, byAge, type Format, place, readFormat } from '../rich/formats.ts'
import { BLOCK, INSIDE } from '../rich/names.ts'
import type { OrMap } from '../types/or-map.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Text } from '../types/text.ts'
import * as $ from './keys.ts'
import { type EditedRange, type IdMap, isSame, type Target } from './target.ts'
import { predecessor } from './typing.ts'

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

/** Returns the index of the marker of the block at `position`; -1 for the first block. */
function markerAt(rich: Target, position: number): number {
  return `${textOf(rich)?.toJSON() ?? ''}`.slice(0, position).lastIndexOf(MARKER)
}

function containerAt(rich: Target, position: number): unknown {
  const at = markerAt(rich, position)
  return formatsOf(rich).findLast(({ name, from, to }) => name === INSIDE && from <= at && at < to)?.value ?? null
}

/** Whether inserted text would land in another container, such as a table cell, or new containers follow lost ones. */
export function changesContainer(
  was: Target,
  is: Target,
  to: Target,
  ids: IdMap,
  typed: EditedRange | undefined,
): boolean {
  if (typed && followsStoredText(textOf(was), textOf(to), typed, ids)) return false
  const [former, present] = [containersOf(was), new Set(containersOf(to))]
  if (former.length + present.size === 0) return false
  if (former.some((id) => !present.has(id)) && !isSame(former, containersOf(is))) return true
  const [before, now, target] = [was, is, to].map(textOf)
  if (!before || !now || !target) return false
  return insertionPoints(before, now).some((position) => {
    const last = predecessor(before, target, position, ids)
    const landing = last === undefined ? 0 : (ids.indexIn(target, last) as number) + 1
    return !isSame(containerAt(was, position), containerAt(to, landing))
  })
}

/** Whether typing only deletes, or continues characters that the target has. This avoids reading all formats. */
function followsStoredText(before: Target | undefined, target: Target | undefined, typed: EditedRange, ids: IdMap) {
  const { from, end, growth } = typed
  if (from === end) return true
  if (!before || !target || from === 0) return false
  const content = `${before.toJSON()}`
  for (let at = from - 1; at < end - growth; at += 1) {
    if ((content[at] ?? MARKER) === MARKER || ids.indexIn(target, before.idAt(at)) === undefined) return false
  }
  return true
}

/** Returns the positions in `before` at which the edit inserted text. */
function insertionPoints(before: Target, now: Target): number[] {
  const indices = new Map(before.ids().map((id, index) => [id, index]))
  const points = new Set<number>()
  let position = 0
  for (const id of now.ids()) {
    const index = indices.get(id)
    if (index === undefined) points.add(position)
    else position = index + 1
  }
  return [...points]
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
