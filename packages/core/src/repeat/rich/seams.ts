/** Finds where an edit of a rich text has added text to a block, with nothing before it that the target has. */

import type { EditedRange, StructEdit, Target } from '../../kernel/repetition.ts'
import { MARKER, PARAGRAPH } from '../../rich/blocks.ts'
import { TYPE } from '../../rich/names.ts'
import { pairRestored } from '../restored-text.ts'
import { idsOf, indexInText, predecessor } from '../typing.ts'
import { formatsOf, type Head, headAt, markerAt, textOf } from './stored.ts'

interface Addition {
  /** The index of the block's marker before the edit. */
  readonly marker: number
  /** Whether the target lacks that marker. */
  readonly isLost: boolean
  /** Whether the added text begins with a new block. */
  readonly isBreak: boolean
}

interface Seam extends Addition {
  readonly head: Head
  /** The block of the target that the text would join. */
  readonly landing: Head
  /** Whether that block may be one that holds no text, such as an image. */
  readonly isAtom: boolean
}

/** Leaves out seams between plain paragraphs, and so all those of a struct that merely has a field named `text`. */
export function seamsOf(edit: StructEdit): Seam[] {
  const { was, to, ids } = edit
  const additions = unanchoredIn(edit)
  if (additions.length === 0) return []
  const [before, target] = [was, to].map(textOf) as [Target, Target]
  const [formats, targetFormats, content] = [formatsOf(was), formatsOf(to), `${target.toJSON()}`]
  return additions.flatMap((addition) => {
    const last = predecessor(before, target, addition.marker + 1, ids)
    const at = markerAt(content, last === undefined ? 0 : (ids.indexIn(target, last) as number) + 1)
    const [head, landing] = [headAt(formats, addition.marker), headAt(targetFormats, at)]
    const type = landing.get(TYPE) ?? PARAGRAPH
    const isAtom = (content[at + 1] ?? MARKER) === MARKER && type !== head.get(TYPE) && type !== PARAGRAPH
    return head.size + landing.size > 0 ? { ...addition, head, landing, isAtom } : []
  })
}

function unanchoredIn({ was, is, to, ids, typing }: StructEdit): Addition[] {
  const [before, now, target] = [was, is, to].map(textOf)
  const typed = typing?.rangeOf(now)
  if (!before || !now || !target) return []
  pairRestored(before, target, ids)
  if (typing && !typed) return []
  const [content, growth] = [`${before.toJSON()}`, now.length - before.length]
  const range = typed?.growth === growth ? typed : { from: 0, end: now.length, growth }
  const lacks = (at: number): boolean => indexInText(target, before.idAt(at), ids) === undefined
  return [...additionsOf(before, now, range)].flatMap(([position, next]) => {
    const marker = markerAt(content, position)
    for (let at = position - 1; at > marker; at -= 1) if (!lacks(at)) return []
    return { marker, isLost: marker >= 0 && lacks(marker), isBreak: next === MARKER }
  })
}

/** Maps each position in `before` at which the edit inserted text, or joined a block, to the character that follows. */
function additionsOf(before: Target, now: Target, { from, end, growth }: EditedRange): Map<number, string> {
  const [former, content] = [`${before.toJSON()}`, `${now.toJSON()}`]
  const known = idsOf(before, from, Math.min(end - growth + 1, before.length))
  const indices = new Map(known.map((id, i) => [id, from + i]))
  const additions = new Map<number, string>()
  let position = from
  for (const [i, id] of idsOf(now, from, Math.min(end + 1, now.length)).entries()) {
    const [index, next] = [indices.get(id), content.charAt(from + i)]
    const isAdded = index === undefined || (next !== MARKER && former.slice(position, index).includes(MARKER))
    if (isAdded && !additions.has(position)) additions.set(position, next)
    if (index !== undefined) position = index + 1
  }
  return additions
}
