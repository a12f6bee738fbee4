/** Messages above the map. Errors and offers stay until they are dismissed. */
import { button, h } from './dom.ts'
import { iconButton } from './icons.ts'

interface Notice {
  readonly text: string
  readonly action?: { readonly label: string; readonly run: () => void }
}

const SHOWN_MS = 5000
const notices = document.body.appendChild(h('div', { className: 'notices', ariaLive: 'polite' }))

function show(className: string, { text, action }: Notice): HTMLElement {
  notices.querySelector('.is-brief')?.remove()
  const notice = h('div', { className }, h('p', {}, text), action !== undefined && button(action.label, action.run))
  notice.append(iconButton('close', 'Dismiss', () => notice.remove()))
  return notices.appendChild(notice)
}

export function notify(notice: Notice): void {
  const element = show(notice.action ? '' : 'is-brief', notice)
  if (!notice.action) setTimeout(() => element.remove(), SHOWN_MS)
}

export function showError(error: unknown, prefix = ''): void {
  const text = prefix + (error instanceof Error ? error.message : String(error))
  if (!notices.textContent.includes(text)) show('is-error', { text })
}

export function dismissErrors(): void {
  for (const notice of notices.querySelectorAll('.is-error')) notice.remove()
}
