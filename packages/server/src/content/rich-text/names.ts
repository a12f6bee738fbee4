/** Detects which editor wrote a text from the names of its nodes and marks. */
import type { Block } from '@joinery/core'
import type { Names } from '../../api/rich-text-formats.ts'

const TIPTAP = /^(?:bold|italic|(?:bullet|ordered|task)List|codeBlock|hardBreak|horizontalRule|tableRow)$/
const BASIC = /^(?:em|code|strike|hard_break|horizontal_rule|task_list)$/
const MILKDOWN = /^(?:emphasis|inlineCode|strike_through|hardbreak|hr|table_header_row|footnote_definition)$/

/** Returns the node naming scheme to use. `requested` is ignored for BlockNote, which has its own structure. */
export function namesOf(blocks: readonly Block[], requested: Names | undefined): Names {
  const used = blocks.flatMap(({ type, inside, runs }) => [
    type,
    ...inside.map((wrapper) => wrapper.type),
    ...runs.flatMap(({ marks, embed }) => [...Object.keys(marks), embed?.type ?? '']),
  ])
  const uses = (names: RegExp): boolean => used.some((name) => names.test(name))
  if (used.includes('blockContainer')) return 'blocknote'
  if (requested !== undefined) return requested
  if (uses(TIPTAP)) return 'tiptap'
  return !uses(BASIC) && (uses(MILKDOWN) || blocks.some(isInMilkdownItem)) ? 'milkdown' : 'basic'
}

const isInMilkdownItem = ({ inside }: Block): boolean =>
  inside.some(({ type, attrs = {} }) => type === 'list_item' && ('checked' in attrs || 'spread' in attrs))
