/** Restores a block that another user deleted while the local editor still had uncommitted typing in it. */
import { REMOVED } from './names.ts'
import { RichIndex } from './rich-index.ts'
import type { RichText } from './rich-text.ts'
import { settleTables } from './tables/settle.ts'

/** Whether a cursor is attached to a deleted character inside a deleted block. */
export function isInDeletedBlock(rich: RichText, cursor: string): boolean {
  const { parts } = rich
  const position = parts.text.resolveCursor(cursor)
  if (!cursor.startsWith('<') || parts.text.cursorAt(position, 'former') === cursor) return false
  return RichIndex.of(parts).rare.some(({ name, from, to }) => name === REMOVED && from <= position && position <= to)
}

/** Restores the deleted block at a cursor as an empty block, and returns its position. Pass a `storedView()`. */
export function reviveBlock(text: RichText, cursor: string): number {
  const [placeholder] = text.parts.text.insertAfter(cursor.slice(1), ' ')
  settleTables(text)
  const position = (): number => text.resolveCursor(`>${placeholder}`)
  const block = text.blockAt(position())
  // Rewriting the block restores its start marker, without which it would disappear again.
  text.replace(block, block + 1, text.slice(block, block + 1))
  text.delete(position(), 1)
  return position()
}
