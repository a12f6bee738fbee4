/** The inspector's element: a button in a corner of the page, and the panel that it opens. */
import type { ClientParts } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { clientRows, statusText, unsentCount } from './client-rows.ts'
import { ClosedDocuments } from './closed-documents.ts'
import { element, setText } from './dom.ts'
import { OfflineSwitch } from './offline-switch.ts'
import { RowList } from './row-list.ts'
import { styleSheet } from './styles.ts'
import { watch } from './watch.ts'

/** Removes the previous panel. An event also reaches one whose module was replaced by a hot reload. */
const REPLACED = 'joinery-inspector-replaced'
const PAUSE_MS_MIN = 100
/** The pause after an update, as a multiple of its duration. This leaves most of the time to the page. */
const PAUSE_FACTOR = 10

export class Panel {
  readonly #client: Client
  readonly #parts: ClientParts
  readonly #removal = new AbortController()
  readonly #host = document.createElement('joinery-inspector')
  readonly #toggle = element('button', { class: 'toggle', 'aria-expanded': 'false' })
  readonly #checkbox = element('input', { type: 'checkbox', role: 'switch' })
  readonly #rows = new RowList(() => this.#render())
  readonly #body = element('section', { hidden: '' })
  readonly #offline: OfflineSwitch
  readonly #closed: ClosedDocuments
  #timer: ReturnType<typeof setTimeout> | undefined
  #pauseMs = PAUSE_MS_MIN

  constructor(client: Client, parts: ClientParts) {
    this.#client = client
    this.#parts = parts
    const { signal } = this.#removal
    const schedule = (): void => {
      this.#timer ??= setTimeout(() => this.#render(), this.#pauseMs)
    }
    dispatchEvent(new Event(REPLACED))
    addEventListener(REPLACED, () => this.remove(), { signal })
    void parts.documents.closing.then(() => this.remove())
    this.#closed = new ClosedDocuments(client, parts.documents, schedule, signal)
    this.#offline = new OfflineSwitch(client, schedule, signal)
    signal.addEventListener('abort', watch(client, parts.documents, schedule))
    this.#listen()
    this.#mount()
    this.#render()
  }

  remove(): void {
    this.#removal.abort()
    clearTimeout(this.#timer)
    this.#host.remove()
  }

  #mount(): void {
    const label = element('label', {}, this.#checkbox, 'Work offline')
    this.#body.append(element('header', {}, element('strong', {}, 'Joinery inspector'), label), this.#rows.element)
    const shadow = this.#host.attachShadow({ mode: 'open' })
    shadow.adoptedStyleSheets = [styleSheet()]
    shadow.append(element('aside', { 'aria-label': 'Joinery inspector', lang: 'en' }, this.#toggle, this.#body))
    // Outside of `body`, which the application may replace or hydrate.
    document.documentElement.append(this.#host)
  }

  #listen(): void {
    this.#toggle.addEventListener('click', () => this.#setOpen(Boolean(this.#body.hidden)))
    this.#checkbox.addEventListener('change', () => this.#offline.set(this.#checkbox.checked))
    this.#host.addEventListener('keydown', (event) => {
      if (this.#body.hidden) return
      // Keys pressed in the panel must not trigger the application's shortcuts.
      event.stopPropagation()
      if (event.key !== 'Escape') return
      this.#setOpen(false)
      this.#toggle.focus()
    })
  }

  #setOpen(isOpen: boolean): void {
    this.#body.hidden = !isOpen
    if (isOpen) this.#closed.refresh()
    this.#toggle.setAttribute('aria-expanded', `${isOpen}`)
    this.#render()
  }

  #render(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    const startMs = performance.now()
    this.#renderStatus()
    if (!this.#body.hidden) this.#rows.update([...clientRows(this.#client, this.#parts), ...this.#closed.rows])
    this.#pauseMs = Math.max(PAUSE_MS_MIN, PAUSE_FACTOR * (performance.now() - startMs))
  }

  #renderStatus(): void {
    const { online, pending } = this.#client.status
    const { isOffline } = this.#offline
    const docs = [...this.#parts.documents.living]
    const unsent = docs.reduce((sum, { status }) => sum - status.pending + unsentCount(status), pending)
    const refused = docs.reduce((sum, { status }) => sum + status.refused, 0)
    const connection = online ? 'online' : 'offline'
    const text = statusText(isOffline ? 'working offline' : connection, unsent, refused, this.#closed.ids.length)
    setText(this.#toggle, `Joinery: ${text}`)
    this.#toggle.classList.toggle('error', !online || refused > 0)
    this.#checkbox.checked = isOffline
  }
}
