import { parseElementId } from '../kernel/lists/element-id.ts'
import * as $ from '../kernel/members.ts'
import type { RichText } from './rich-text.ts'
import { sideOf } from './units.ts'

/** Like `resolveCursor`, but follows a deleted character to the copy that undo restored, as marks do. */
export function resolveRestored(rich: RichText, cursor: string): number {
  const { text } = rich.parts
  const [, side, id] = /^([<>])(.+)/.exec(cursor) ?? []
  const position = id === undefined ? undefined : sideOf(text, parseElementId(text[$.place].site, id), side === '<')
  return rich.resolveCursor(position === undefined ? cursor : text.cursorAt(position))
}
