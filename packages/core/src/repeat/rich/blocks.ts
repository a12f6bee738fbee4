/** Recreates the lost blocks, lists and quotes in which an edit was made, without their text. */
import { formatElementId } from '../../kernel/lists/element-id.ts'
import * as $ from '../../kernel/members.ts'
import { type IdMap, isSame, type StructEdit, type Target } from '../../kernel/repetition.ts'
import * as tags from '../../kernel/tags.ts'
import { endUnitAt } from '../../rich/block-ends.ts'
import { MARKER } from '../../rich/blocks.ts'
import { Anchors } from '../../rich/formats.ts'
import { INSIDE, PLACE, REMOVED } from '../../rich/names.ts'
import { takenIds } from '../../types/new-ids.ts'
import type { Text } from '../../types/text.ts'
import { indexInText, isCopy, predecessor } from '../typing.ts'
import { seamsOf } from './seams.ts'
import { formatsOf, headAt, mapOf, PARENT, pathOf, textOf } from './stored.ts'

/** Runs `repeat` after inserting the missing markers, and then formats the new blocks as their author saw them. */
export function withOwnBlocks(edit: StructEdit, repeat: () => void): void {
  const { was, is, to, ids, typing } = edit
  const seams = seamsOf(edit).filter(({ isLost, isAtom, isBreak }) => (isLost || isAtom) && !isBreak)
  const lost = new Set(seams.map(({ marker }) => marker))
  for (const marker of lost) {
    const [before, target] = [was, to].map(textOf) as [Target, Target]
    insertMarker(before, marker, target, ids)
  }
  beginAppendedBlocks(edit)
  repeat()
  const { from = 0, end = 0 } = typing?.rangeOf(textOf(is)) ?? {}
  if (lost.size === 0 && typing?.fieldsOf && !`${textOf(is)?.toJSON()}`.slice(from, end).includes(MARKER)) return
  endOwnBlocks(edit)
  copyHeads(edit)
  copyContainers(edit)
}

/** Inserts a marker after any text that a lost edit had deleted from the end of the previous block. */
function insertMarker(text: Target, marker: number, target: Target, ids: IdMap): void {
  const last = predecessor(text, target, marker, ids)
  const border = `${target.toJSON()}${MARKER}`.indexOf(
    MARKER,
    last === undefined ? 0 : (ids.indexIn(target, last) as number) + 1,
  )
  let next: number | undefined
  for (let at = marker + 1; at < text.length && next === undefined; at += 1)
    next = indexInText(target, text.idAt(at), ids)
  const end = Math.min(border, next ?? border)
  ids.pair([text.idAt(marker)], target.insertAfter(idBefore(target, end), MARKER))
}

/** At the end of a block, returns its closing tombstone, so that lost text that arrives later stays in that block. */
function idBefore(target: Target, position: number): string | undefined {
  const [text, { parent, site }] = [target as unknown as Text, target[$.place]]
  const rare = formatsOf(parent as unknown as Target).filter(({ name }) => name === REMOVED || name === PLACE)
  const unit = endUnitAt({ text, rare, anchors: new Anchors(text) }, position)
  if (unit !== undefined) return formatElementId(site, unit)
  return position === 0 ? undefined : target.idAt(position - 1)
}

/** If an edit only inserts blocks at the end of another, places their first marker. */
function beginAppendedBlocks({ was, is, to, ids, typing }: StructEdit): void {
  const [before, text, target] = [was, is, to].map(textOf)
  const range = typing?.rangeOf(text)
  if (!before || !text || !target || !range || range.growth !== range.end - range.from || isCopy(before, target, ids))
    return
  const content = `${text.toJSON()}`
  const offset = content.slice(range.from, range.end).indexOf(MARKER)
  const isAppended = offset >= 0 && (content[range.end] ?? MARKER) === MARKER
  if (isAppended) insertMarker(text, range.from + offset, target, ids)
}

/** Recreates a lost marker that had kept stored text out of a new block, unless both are plain paragraphs. */
function endOwnBlocks({ is, to, ids }: StructEdit): void {
  const [text, target] = [is, to].map(textOf)
  if (!text || !target) return
  const [formats, content] = [formatsOf(is), `${text.toJSON()}${MARKER}`]
  const indexOf = (at: number) => indexInText(target, text.idAt(at), ids)
  /** The last marker that the target has. */
  let open = -1
  for (let marker = content.indexOf(MARKER); marker < text.length; marker = content.indexOf(MARKER, marker + 1)) {
    if (indexOf(marker) !== undefined) open = marker
    if (open === marker || open < 0 || !ids.isWritten(text.idAt(open))) continue
    let first = marker + 1
    while (content[first] !== MARKER && indexOf(first) === undefined) first += 1
    if (content[first] === MARKER || headAt(formats, open).size + headAt(formats, marker).size === 0) continue
    insertMarker(text, marker, target, ids)
    open = marker
  }
}

/** Formats are ranges, so a recreated marker may lack a lost format, or fall under one that it had hidden. */
function copyHeads({ is, to, ids }: StructEdit): void {
  const [text, target] = [is, to].map(textOf)
  if (!text || !target) return
  const [formats, targetFormats] = [formatsOf(is), formatsOf(to)]
  if (formats.length + targetFormats.length === 0) return
  const [content, anchors, newId] = [`${text.toJSON()}`, new Anchors(target as unknown as Text), takenIds(to)]
  for (let marker = content.indexOf(MARKER); marker >= 0; marker = content.indexOf(MARKER, marker + 1)) {
    const at = indexInText(target, text.idAt(marker), ids)
    if (at === undefined || target.idAt(at) === text.idAt(marker)) continue
    const [wanted, present] = [headAt(formats, marker), headAt(targetFormats, at)]
    for (const name of new Set([...wanted.keys(), ...present.keys()])) {
      const value = wanted.get(name) ?? null
      if (isSame(value, present.get(name) ?? null)) continue
      const range = [false, true].map((isEnd) => anchors.write(at, isEnd, ''))
      to[$.childAt]('formats', tags.ormap)?.setLww(newId(), [name, value, ...range])
    }
  }
}

/** Containers keep their ids, so that they are there once if the lost change arrives after all. */
function copyContainers({ is, to }: StructEdit): void {
  const source = mapOf(is, 'containers')
  const lacks = (id: string): boolean => !mapOf(to, 'containers')?.has(id)
  if (!source?.keys().some(lacks)) return
  const used = formatsOf(to).flatMap(({ name, value }) =>
    name === INSIDE ? pathOf(mapOf(to, 'containers'), value) : [],
  )
  const missing = new Set(used.filter(lacks).flatMap((id) => pathOf(source, id).filter(lacks)))
  for (const key of [...missing].flatMap((id) => [id, id + PARENT])) {
    const value = source.getLww(key)
    if (value !== undefined && lacks(key)) to[$.childAt]('containers', tags.ormap)?.setLww(key, value)
  }
}
