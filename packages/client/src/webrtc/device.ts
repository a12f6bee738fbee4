/** Lets one tab connect to the other pages of a document, and passes presence between it and the other tabs. */
import { randomName } from '../common/host.ts'
import type { TabChannel } from '../local/storage-provider.ts'
import type { PeerState } from '../presence/presence-state.ts'
import type { ProvisionalDocument } from '../provisional/types.ts'
import { ABSENT, MergedPresence } from './presence.ts'

type Message =
  | { readonly kind: 'opened' | 'connecting' }
  | { readonly kind: 'own'; readonly tab: string; readonly state: Uint8Array }
  | { readonly kind: 'direct'; readonly updates: readonly PeerState[] }

export class Device {
  /** Whether this tab makes the connections. */
  connects = false
  readonly #tab: string
  readonly #onChange: () => void
  /** The states that the connecting tab has passed on, by session. */
  readonly #heard = new Map<string, PeerState>()
  #passedOn = new MergedPresence()
  #own: Extract<Message, { kind: 'own' }> | undefined
  #channel: TabChannel<Message> | undefined
  #release: (() => void) | undefined
  #isClosed = false

  constructor(options: ProvisionalDocument['options'], onChange: () => void) {
    this.#tab = randomName(options.context.randomBytes)
    this.#onChange = onChange
    this.#start(options).catch(() => {
      // The client was closed, or its storage has failed, which `doc.ready` reports.
    })
  }

  /** The presence of the tab that speaks for the device. Each renewal is another object. */
  get presence(): Uint8Array | undefined {
    return this.#own?.state
  }

  present(state: Uint8Array): void {
    const message = { kind: 'own', tab: this.#tab, state: state.slice() } as const
    this.#channel?.post(message)
    this.#receive(message)
  }

  /** Takes the presence from this tab's connections, and returns that from the device's. */
  share(direct: readonly PeerState[]): readonly PeerState[] {
    if (!this.connects) return [...this.#heard.values()]
    const updates = this.#passedOn.update(direct)
    if (updates.length > 0) this.#channel?.post({ kind: 'direct', updates })
    return direct
  }

  close(): void {
    this.#isClosed = true
    this.present(ABSENT)
    this.#heard.clear()
    this.#channel?.close()
    this.#release?.()
  }

  async #start({ id, context }: ProvisionalDocument['options']): Promise<void> {
    const tabs = (await context.storage()) && context.tabs
    if (this.#isClosed) return
    const name = `pages/${JSON.stringify([context.scope, id])}`
    this.#channel = tabs?.channel?.(name, (message: Message) => this.#receive(message))
    this.#channel?.post({ kind: 'opened' })
    this.#release = this.#channel && (await tabs?.lock?.(name))
    if (this.#isClosed) return this.#release?.()
    this.connects = true
    this.#channel?.post({ kind: 'connecting' })
    this.#receive({ kind: 'connecting' })
  }

  #receive(message: Message): void {
    switch (message.kind) {
      case 'opened':
        this.#passedOn = new MergedPresence()
        break
      case 'connecting':
        this.#heard.clear()
        if (this.#own?.tab === this.#tab) this.#channel?.post(this.#own)
        else this.#own = undefined
        break
      case 'own':
        // A tab removes its presence when another one has taken over.
        if (message.state.length > 0 || message.tab === this.#own?.tab) this.#own = message
        break
      case 'direct':
        for (const peer of message.updates) {
          if (peer.state.length > 0) this.#heard.set(peer.session, peer)
          else this.#heard.delete(peer.session)
        }
        break
    }
    this.#onChange()
  }
}
