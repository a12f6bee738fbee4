import type { Editor } from '../editor.ts'

const FIELDS = 'input:not([type=checkbox]), textarea, select'

const isIn = ({ target }: Event, selector: string) => target instanceof Element && target.closest(selector) !== null
const isDeletion = (key: string) => key === 'Delete' || key === 'Backspace'

export function enableShortcuts(editor: Editor): void {
  // Somebody else's edit can remove the focused field. Keys that were meant for it must not delete the feature.
  let wasInField = false
  const follow = (event: Event): void => {
    wasInField = isIn(event, FIELDS)
  }
  for (const type of ['focusin', 'pointerdown']) addEventListener(type, follow, { capture: true })
  addEventListener('keydown', (event) => {
    if (isIn(event, `${FIELDS}, dialog`) || (wasInField && isDeletion(event.key))) return
    const action = actionFor(editor, event)
    if (action === undefined) return
    event.preventDefault()
    action()
  })
}

function actionFor(editor: Editor, { key, ctrlKey, metaKey, shiftKey }: KeyboardEvent): (() => void) | undefined {
  if (key === 'Escape') return () => editor.select(undefined)
  if (!editor.canEdit) return undefined
  if (isDeletion(key)) return () => editor.deleteSelection()
  const command = (ctrlKey || metaKey) && key.toLowerCase()
  if (command === 'y' || (command === 'z' && shiftKey)) return () => editor.history.redo()
  return command === 'z' ? () => editor.history.undo() : undefined
}
