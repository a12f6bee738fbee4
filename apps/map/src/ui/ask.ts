import { button, h } from './dom.ts'

/** Asks in a modal dialog. Resolves to undefined if the user cancels. */
export function ask<Answer extends string>(
  title: string,
  text: string,
  answers: readonly Answer[],
  cancel = 'Cancel',
): Promise<Answer | undefined> {
  const dialog = h('dialog', { ariaLabel: title }, h('h2', {}, title), h('p', {}, text))
  const buttons = answers.map((answer) => button(answer, () => dialog.close(answer), 'primary'))
  dialog.append(
    h(
      'div',
      { className: 'actions' },
      ...buttons,
      button(cancel, () => dialog.close(), 'quiet'),
    ),
  )
  document.body.append(dialog)
  dialog.showModal()
  return new Promise((resolve) => {
    dialog.onclose = () => {
      dialog.remove()
      resolve(answers.find((answer) => answer === dialog.returnValue))
    }
  })
}
