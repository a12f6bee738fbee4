/** Restores BlockNote's file, video and audio blocks, which Markdown and HTML render as links. */
import type { Block, RichNode } from '@joinery/core'
import { addressOf } from './block-kinds.ts'

const FILES = ['file', 'video', 'audio']

/** Turns each paragraph that is only a link to a stored file back into a file, video or audio block. */
export function withBlockFiles(nodes: readonly RichNode[], stored: readonly Block[]): RichNode[] {
  const files = new Map(stored.filter(({ type }) => FILES.includes(type)).map((file) => [addressOf(file), file]))
  const links = new Set(stored.flatMap(({ runs }) => (runs.length === 1 && runs[0]?.marks.link ? runs[0].text : [])))
  const restore = (node: RichNode): RichNode => {
    if (node.type !== 'paragraph') return node.content ? { ...node, content: node.content.map(restore) } : node
    const { text: name = '', marks = [] } = (node.content?.length === 1 && node.content[0]) || {}
    const { href: url, title: caption } = marks.find(({ type }) => type === 'link')?.attrs ?? {}
    const file = url && files.get(addressOf({ attrs: { url } }))
    if (!file || (links.has(name) && file.attrs?.name !== name)) return node
    return { type: file.type, attrs: { url, name, ...(caption && { caption }) } }
  }
  return nodes.map(restore)
}
