/** Suggests replacing a passage of a rich text. The passage is identified by its text, so no positions are needed. */
import { type PlacedBlock, type RichText, richText, type Struct } from '@joinery/core'
import { difference, fromUnits, isWellFormed, toUnits, truncate } from '@joinery/core/internal'
import { type SuggestedPart, type Suggester, suggest, suggestions } from '@joinery/core/suggestions'
import { refuse } from '../records/context.ts'
import { isCode, isLeaf } from './block-kinds.ts'
import { type Edit, editedBlocks, formattedPieces } from './inherited-formats.ts'

export interface Replacement extends Suggester {
  readonly find: string
  readonly replace: string
}

/** Throws `PRECONDITION_FAILED` unless the passage is unique and the edit touches no open suggestion. */
export function suggestReplacement(stored: Struct, { find, replace, ...author }: Replacement): void {
  if (![find, replace, author.by].every(isWellFormed) || `${find}${replace}`.includes('\uFFFC'))
    refuse('VALUE_INVALID', 'a suggestion must not contain lone surrogates or U+FFFC')
  const text = richText().handle(stored)
  const open = suggestions(text).all.flatMap(({ parts }) => parts.filter(({ kind }) => kind !== 'formatting'))
  const edit = locate(text, open, withLineFeeds(find), withLineFeeds(replace))
  if (edit.deleted === edit.inserted) return
  const [from, to] = [edit.from, edit.from + edit.deleted.length]
  if (open.some((part) => part.from <= to && part.to >= from))
    refuse(
      'PRECONDITION_FAILED',
      'the passage already has an open suggestion, which must be accepted or rejected first',
    )
  const [first, end] = [text.blockAt(from), text.blockAt(to) + 1]
  const blocks = text.slice(first, end)
  requireJoinable(blocks)
  const by = suggest(text, author)
  if (!blocks.some(isCode) && `${edit.deleted}${edit.inserted}`.includes('\n')) {
    const { refused } = by.replace(first, end, editedBlocks(blocks, edit), { knows: () => true })
    if (refused !== undefined) refuse('OP_INVALID', refused)
    return
  }
  by.delete(from, to - from)
  let position = to
  for (const [piece, marks] of formattedPieces(blocks, edit)) {
    by.insert(position, toUnits(piece), marks)
    position += piece.length
  }
}

const withLineFeeds = (text: string): string => fromUnits(text).replaceAll('\r\n', '\n')

/** Finds the passage in the text without its suggested insertions, and narrows the edit to the words that differ. */
function locate(text: RichText, open: readonly SuggestedPart[], find: string, replace: string): Edit {
  const hidden = open.filter(({ kind }) => kind === 'insertion').sort((a, b) => a.from - b.from)
  const whole = fromUnits(text.blocks().map(textOf).join('\n'))
  const shown = [0, ...hidden.map(({ to }) => to)].map((from, i) => whole.slice(from, hidden[i]?.from)).join('')
  const [at, quoted] = [shown.indexOf(find), JSON.stringify(truncate(find, 40))]
  if (shown === '') refuse('PRECONDITION_FAILED', 'the text is empty or does not exist: check the document id and path')
  if (at < 0) refuse('PRECONDITION_FAILED', `${quoted} is not in the text: ${adviceFor(find)}`)
  if (shown.includes(find, at + 1))
    refuse('PRECONDITION_FAILED', `${quoted} occurs more than once: include more of the surrounding text`)
  const [before, after] = [wordsOf(find), wordsOf(replace)]
  const { start, end } = difference(before, after, Object.is)
  const changed = (words: readonly string[]): string => words.slice(start, words.length - end).join('')
  let from = at + before.slice(0, start).join('').length
  for (const part of hidden) if (part.from < from) from += part.to - part.from
  return { from, deleted: changed(before), inserted: changed(after) }
}

const MARKDOWN_SYNTAX = /[*_`~\\|]|\]\(|^(?:#+|[->]|\d+\.) /m

function adviceFor(missing: string): string {
  const advice = 'read the text again and quote it exactly'
  if (MARKDOWN_SYNTAX.test(missing)) return `${advice}, without Markdown syntax`
  return missing.includes('\n\n') ? `${advice}, with a single line feed between paragraphs` : advice
}

const textOf = ({ runs }: PlacedBlock): string => runs.map(({ text }) => text).join('')
const wordsOf = (text: string): string[] => text.match(/\s|\S+/g) ?? []

/** Accepting a deletion joins its blocks, which would break a table or list, or drop an image. */
function requireJoinable(blocks: readonly PlacedBlock[]): void {
  const containers = new Set(blocks.map(({ inside }) => inside.at(-1)?.ref))
  if (containers.size > 1 || blocks.some(isLeaf) || (blocks.length > 1 && blocks.some(isCode)))
    refuse('OP_INVALID', 'a suggestion cannot cross the boundary of a list item, cell, quote, code block or image')
}
