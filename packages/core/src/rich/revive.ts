/** Text that is typed in a block which others delete brings the block back. An editor may store such text late. */
import { REMOVED } from './names.ts'
import { RichIndex } from './rich-index.ts'
import type { RichText } from './rich-text.ts'
import { settleTables } from './tables/settle.ts'

/** Whether the unit before a cursor is hidden at the place of a deleted block. */
export function isInDeletedBlock({ parts }: RichText, cursor: string): boolean {
  const position = parts.text.resolveCursor(cursor)
  if (!cursor.startsWith('<') || parts.text.cursorAt(position, 'former') === cursor) return false
  return RichIndex.of(parts).rare.some(({ name, from, to }) => name === REMOVED && from <= position && position <= to)
}

/** Restores that block without its text, and returns the position in it. @param text the stored view. */
export function reviveBlock(text: RichText, cursor: string): number {
  const [placeholder] = text.parts.text.insertAfter(cursor.slice(1), ' ')
  settleTables(text)
  const position = (): number => text.resolveCursor(`>${placeholder}`)
  const block = text.blockAt(position())
  // A write gives the block its marker, without which it would vanish again.
  text.replace(block, block + 1, text.slice(block, block + 1))
  text.delete(position(), 1)
  return position()
}
