/** Classifies blocks, as far as is possible without the application's schema. */
import type { Block, NodeHead, Run, Wrapper } from '@joinery/core'
import { percentDecoded } from '../../percent-decoded.ts'

const CODE_BLOCKS = ['code_block', 'codeBlock']
const BLOCKNOTE_TEXT = ['bulletListItem', 'numberedListItem', 'checkListItem', 'toggleListItem', 'tableParagraph']
export const TEXT_BLOCKS: ReadonlySet<string> = new Set(['paragraph', 'heading', ...CODE_BLOCKS, ...BLOCKNOTE_TEXT])

export const isCode = ({ type }: Block): boolean => CODE_BLOCKS.includes(type)

/** Whether a block may be a leaf node, such as an image, a horizontal rule or a custom node. */
export const isLeaf = ({ type, runs }: Block): boolean => runs.length === 0 && !TEXT_BLOCKS.has(type)

/** Whether a block's content renders as blank in Markdown and HTML. */
export const isBlank = ({ runs }: Block): boolean => runs.every(isBlankRun)

function isBlankRun({ text, embed }: Run): boolean {
  return embed === undefined
    ? text.trim() === ''
    : embed.type !== 'image' && !embed.attrs?.[embed.type === 'html' ? 'value' : 'label']
}

/** Returns the decoded URL of an image or file, so that percent-encoding does not affect comparisons. */
export function addressOf({ attrs }: Pick<NodeHead, 'attrs'>): string | undefined {
  const address = attrs?.src ?? attrs?.url
  return typeof address === 'string' ? percentDecoded(address) : undefined
}

export const TABLE = 'table'
export const ROW = 'row'
export const CELL = 'cell'
export const LIST = 'list'

const WRAPPER_KINDS: readonly (readonly [RegExp, string])[] = [
  [/^table_?(?:header_)?row$/i, ROW],
  [/^table_?(?:cell|header)$/i, CELL],
  [/list$|^blockGroup$/i, LIST],
  [/item$/i, 'item'],
]

/** Returns a container's kind. Interchangeable types, such as ordered and bullet lists, share a kind. */
export const kindOfWrapper = ({ type }: Wrapper): string =>
  WRAPPER_KINDS.find(([names]) => names.test(type))?.[1] ?? type

/** Returns the number of enclosing containers that two blocks share. */
export function sharedDepth(one: readonly Wrapper[], other: readonly Wrapper[]): number {
  const depth = one.findIndex(({ ref }, i) => ref !== other[i]?.ref)
  return depth < 0 ? one.length : depth
}
