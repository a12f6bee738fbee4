/** What a block is, as far as that can be told without the schema of the application. */
import { unescape as decode } from 'node:querystring'
import type { Block, NodeHead, Run, Wrapper } from '@joinery/core'

const CODE_BLOCKS = ['code_block', 'codeBlock']
const BLOCKNOTE_TEXT = ['bulletListItem', 'numberedListItem', 'checkListItem', 'toggleListItem', 'tableParagraph']
export const TEXT_BLOCKS: ReadonlySet<string> = new Set(['paragraph', 'heading', ...CODE_BLOCKS, ...BLOCKNOTE_TEXT])

export const isCode = ({ type }: Block): boolean => CODE_BLOCKS.includes(type)

/** Whether a block may be one that takes no content, such as an image, a rule or a node of the application. */
export const isLeaf = ({ type, runs }: Block): boolean => runs.length === 0 && !TEXT_BLOCKS.has(type)

/** Whether Markdown and HTML show nothing of the content of a block. */
export const isBlank = ({ runs }: Block): boolean => runs.every(isBlankRun)

function isBlankRun({ text, embed }: Run): boolean {
  return embed === undefined
    ? text.trim() === ''
    : embed.type !== 'image' && !embed.attrs?.[embed.type === 'html' ? 'value' : 'label']
}

/** Identifies an image or a file, whether or not a format has percent-encoded its address. */
export function addressOf({ attrs }: Pick<NodeHead, 'attrs'>): string | undefined {
  const address = attrs?.src ?? attrs?.url
  return typeof address === 'string' ? decode(address) : undefined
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

/** The same for containers that can become each other, such as numbered lists and others. */
export const kindOfWrapper = ({ type }: Wrapper): string =>
  WRAPPER_KINDS.find(([names]) => names.test(type))?.[1] ?? type

/** How many containers two blocks have in common. */
export function sharedDepth(one: readonly Wrapper[], other: readonly Wrapper[]): number {
  const depth = one.findIndex(({ ref }, i) => ref !== other[i]?.ref)
  return depth < 0 ? one.length : depth
}
