/** Formats pasted Markdown, and text from word processors. */
import type { RichNode } from '@joinery/core'
import { pastePlugin } from '@joinery/prosemirror'
import { fromMarkdown } from '@joinery/prosemirror/markdown'
import { type Editor, Extension, type JSONContent } from '@tiptap/core'
import { Plugin } from '@tiptap/pm/state'

/** A heading, list, quote, code or table at the beginning of a line, strong or struck text, or a link. */
const MARKDOWN = /^(?:#{1,6} |[-*+] |\d+[.)] |> |```|\|? ?:?-+:? ?\|)|(?:\*\*|~~)\S|\]\(\S+\)/m

export function pasting(onError: (error: unknown) => void): Extension {
  return Extension.create({
    name: 'pasting',
    addProseMirrorPlugins() {
      return [markdownPlugin(this.editor, onError), pastePlugin(this.editor.schema)]
    },
  })
}

/** Ctrl+Shift+V keeps it as text, as does pasting in code. */
function markdownPlugin(editor: Editor, onError: (error: unknown) => void): Plugin {
  let isPlain = false
  return new Plugin({
    props: {
      handleKeyDown(_, { key, shiftKey }) {
        isPlain = shiftKey && key.toLowerCase() === 'v'
        return false
      },
      handlePaste(view, { clipboardData }) {
        const text = clipboardData?.getData('text/plain') ?? ''
        const isCode = view.state.selection.$from.parent.type.spec.code
        if (isPlain || isCode || clipboardData?.getData('text/html') || !MARKDOWN.test(text)) return false
        try {
          insertMarkdown(editor, text)
        } catch (error) {
          onError(error)
        }
        return true
      },
    },
  })
}

function insertMarkdown(editor: Editor, markdown: string): void {
  const blocks = fromMarkdown(markdown, { tasks: true }).content.map(withoutImages)
  const line = blocks.length === 1 && blocks[0]?.type === 'paragraph' ? blocks[0].content : undefined
  editor
    .chain()
    .insertContent((line ?? blocks) as JSONContent[])
    .scrollIntoView()
    .run()
}

/** Pages load no pictures from other sites, so these become links. */
function withoutImages(node: RichNode): RichNode {
  if (node.type !== 'image') return node.content ? { ...node, content: node.content.map(withoutImages) } : node
  const href = `${node.attrs?.src}`
  const marks = /^https?:/i.test(href) ? [{ type: 'link', attrs: { href } }] : []
  return { type: 'text', text: `${node.attrs?.alt || 'Picture'}`, marks }
}
