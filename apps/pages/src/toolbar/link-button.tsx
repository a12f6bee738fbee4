import type { Editor } from '@tiptap/core'
import { Link } from 'lucide-react'
import type { ReactElement } from 'react'
import { perform } from '../editor/actions.ts'
import { hrefOf } from '../editor/links.ts'
import { useEditorValue } from '../editor/use-editor-value.ts'
import { useAsk } from '../ui/ask.tsx'
import { ToolButton } from './tool-button.tsx'

/** Removes the selected link, or asks for the address of a new one. */
export function LinkButton({ editor }: { readonly editor: Editor }): ReactElement {
  const ask = useAsk()
  const [isLink, isCode] = useEditorValue(editor, () => [editor.isActive('link'), editor.isActive('code_block')])
  const add = async (): Promise<void> => {
    const text = await ask({ title: 'Address of the link', placeholder: 'https://…', action: 'Link' })
    if (text === undefined || editor.isDestroyed) return
    const attrs = { href: hrefOf(text) }
    const link = { type: 'text', text, marks: [{ type: 'link', attrs }] }
    perform(editor, (chain) => (editor.state.selection.empty ? chain.insertContent(link) : chain.setLink(attrs)))
  }
  return (
    <ToolButton
      icon={Link}
      label="Link"
      aria-pressed={isLink}
      disabled={isCode}
      onClick={() => (isLink ? perform(editor, (chain) => chain.unsetLink()) : void add())}
    />
  )
}
