/** What a block is, as far as that can be told without the schema of the application. */
import type { Block, Run } from '@joinery/core'

const CODE_BLOCKS = ['code_block', 'codeBlock']
export const TEXT_BLOCKS: ReadonlySet<string> = new Set(['paragraph', 'heading', ...CODE_BLOCKS])

export const isCode = ({ type }: Block): boolean => CODE_BLOCKS.includes(type)

/** Whether a block may be one that takes no content, such as an image, a rule or a node of the application. */
export const isLeaf = ({ type, runs }: Block): boolean => runs.length === 0 && !TEXT_BLOCKS.has(type)

/** Whether Markdown and HTML show nothing of the content of a block. */
export const isBlank = ({ runs }: Block): boolean => runs.every(isBlankRun)

function isBlankRun({ text, embed }: Run): boolean {
  return embed === undefined ? text.trim() === '' : embed.type !== 'image' && !embed.attrs?.label
}
