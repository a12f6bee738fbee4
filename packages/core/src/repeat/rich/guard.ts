/** Detects rich text edits that depend on tables or characters that the target lacks. */

import * as $ from '../../kernel/members.ts'
import { type IdMap, isSame, type StructEdit, type Target } from '../../kernel/repetition.ts'
import { MARKER, readHead } from '../../rich/blocks.ts'
import { BLOCK, INSIDE } from '../../rich/names.ts'
import { indexInText } from '../typing.ts'
import { seamsOf } from './seams.ts'
import { formatsOf, headAt, isInTable, mapOf, PARENT, textOf } from './stored.ts'

/** Whether an edit adds or removes cells, although the target lacks part of a table. */
export function reshapesLostTable({ was, is, to, typing }: StructEdit): boolean {
  if (typing?.fieldsOf || !hasMoreOfTables(was, to)) return false
  return hasMoreOfTables(is, was) || !isSame(storedCells(was, to), storedCells(is, to))
}

/** Returns the containers in tables that have a block, and that the target knows. */
function storedCells(rich: Target, to: Target): string[] {
  const formats = formatsOf(rich).filter(({ name }) => name === INSIDE)
  const markers = `${MARKER}${textOf(rich)?.toJSON()}`.matchAll(new RegExp(MARKER, 'g'))
  const containers = new Set(Array.from(markers, ({ index }) => `${headAt(formats, index - 1).get(INSIDE)}`))
  return [...containers].filter((id) => isInTable(to, id))
}

function hasMoreOfTables(rich: Target, other: Target): boolean {
  const [containers, others] = [mapOf(rich, 'containers'), mapOf(other, 'containers')]
  const more = containers?.keys().filter((key) => !others?.has(key) && !key.endsWith(PARENT)) ?? []
  // Entries that are not containers describe rows and columns.
  return more.some((key) => !readHead(containers?.getLww(key)) || isInTable(rich, key))
}

/** Whether text would land in another table cell, or in a block that may hold no text, such as an image. */
export function misplacesText(edit: StructEdit): boolean {
  const { was, to } = edit
  return seamsOf(edit).some(({ head, landing, marker, isAtom, isLost, isBreak }) => {
    const isElsewhere = head.get(INSIDE) !== landing.get(INSIDE)
    if (isElsewhere && isInTable(was, head.get(INSIDE))) return true
    // The text gets a block of its own.
    if (isLost) return false
    if (isElsewhere && isInTable(to, landing.get(INSIDE))) return true
    // The first block has no marker that could be recreated.
    return !isBreak && isAtom && marker < 0
  })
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
    if (target && indexInText(target, text.idAt(at), ids) !== undefined) return false
    isLost = true
  }
  return isLost
}
