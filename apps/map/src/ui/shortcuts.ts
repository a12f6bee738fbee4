import type { Editor } from '../editor.ts'

export function enableShortcuts(editor: Editor): void {
  addEventListener('keydown', (event) => {
    if (event.target instanceof Element && event.target.closest('input:not([type=checkbox]), textarea, select, dialog'))
      return
    const action = actionFor(editor, event)
    if (action === undefined) return
    event.preventDefault()
    action()
  })
}

function actionFor(editor: Editor, { key, ctrlKey, metaKey, shiftKey }: KeyboardEvent): (() => void) | undefined {
  if (key === 'Escape') return () => editor.select(undefined)
  if (!editor.canEdit) return undefined
  if (key === 'Delete' || key === 'Backspace') return () => editor.deleteSelection()
  const command = (ctrlKey || metaKey) && key.toLowerCase()
  if (command === 'y' || (command === 'z' && shiftKey)) return () => editor.history.redo()
  return command === 'z' ? () => editor.history.undo() : undefined
}
