import { refusalText } from '@joinery/client'
import type { Editor } from '../editor.ts'
import { button, h } from '../ui/dom.ts'

const NO_ACCESS =
  'You have no access to this map. Ask its owner, or start your own: its name must begin with your user id and a hyphen.'

/** Explains a refusal by the server. Later edits wait until a refused one is retried or discarded. */
export function refusals(editor: Editor): HTMLElement {
  const { doc } = editor
  const text = h('p')
  const retry = button('Retry', () => void doc.refused.retry())
  const actions = h(
    'div',
    { className: 'actions' },
    retry,
    button('Discard my edits', () => void doc.refused.discard('all')),
  )
  const element = h('div', { className: 'warning', role: 'alert', hidden: true }, text, actions)
  const render = () => {
    const [first] = doc.refused.list
    const reason = doc.status.connection === 'refused' ? doc.status.lastError?.message : undefined
    const explanation = doc.access.role === 'none' ? NO_ACCESS : reason
    text.textContent = first ? refusalText(first, { map: 'the map' }) : (explanation ?? '')
    actions.hidden = first === undefined
    element.hidden = text.textContent === ''
  }
  doc.onStatus(render)
  editor.watch(render)
  return element
}
