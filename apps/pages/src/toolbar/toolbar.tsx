import { isSuggesting } from '@joinery/tiptap'
import type { Editor } from '@tiptap/core'
import { MessageSquarePlus, PencilLine, UserSearch } from 'lucide-react'
import type { ReactElement } from 'react'
import { Menu } from '../../../todo/src/ui/menu.tsx'
import {
  type Action,
  canPerform,
  headingActions,
  indentActions,
  insertActions,
  listActions,
  markActions,
  perform,
  undoActions,
} from '../editor/actions.ts'
import { useEditorValue } from '../editor/use-editor-value.ts'
import { LinkButton } from './link-button.tsx'
import { TableMenu } from './table-menu.tsx'
import { ToolButton } from './tool-button.tsx'

interface ToolbarProps {
  readonly editor: Editor
  readonly onComment: () => void
  readonly onAuthors: () => void
}

export function Toolbar({ editor, onComment, onAuthors }: ToolbarProps): ReactElement {
  const empty = useEditorValue(editor, ({ state }) => state.selection.empty)
  const isOn = useEditorValue(editor, ({ state }) => isSuggesting(state))
  const button = (action: Action): ReactElement => <ActionButton key={action.label} editor={editor} action={action} />
  const inserts = insertActions.map(({ label, apply }) => ({ label, run: () => perform(editor, apply) }))
  return (
    <div className="toolbar" role="toolbar" aria-label="Formatting">
      <div>{undoActions.map(button)}</div>
      <div>
        {markActions.map(button)}
        <LinkButton editor={editor} />
      </div>
      <div>
        {headingActions.map(button)}
        <Menu label="Insert" icon="plus" entries={inserts} />
      </div>
      <div>
        {[...listActions, ...indentActions].map(button)}
        <TableMenu editor={editor} />
      </div>
      <div>
        <ToolButton icon={MessageSquarePlus} label="Comment" hasText disabled={empty} onClick={onComment} />
        <ToolButton
          icon={UserSearch}
          label="Authors"
          title="Who wrote the selected text, and when"
          hasText
          disabled={empty}
          onClick={onAuthors}
        />
        <ToolButton
          icon={PencilLine}
          label="Suggest"
          title="Others accept or reject what you change"
          hasText
          aria-pressed={isOn}
          onClick={() => editor.chain().focus(null, { scrollIntoView: false }).toggleSuggesting().run()}
        />
      </div>
    </div>
  )
}

function ActionButton({ editor, action }: { readonly editor: Editor; readonly action: Action }): ReactElement {
  const { label, icon, active, apply } = action
  // Toggles stay enabled: `can()` is false for some that first have to convert the block.
  const isOff = useEditorValue(editor, () => active === undefined && !canPerform(editor, apply))
  const isPressed = useEditorValue(editor, () => active && editor.isActive(...active))
  return (
    <ToolButton
      icon={icon}
      label={label}
      aria-pressed={isPressed}
      disabled={isOff}
      onClick={() => perform(editor, apply)}
    />
  )
}
