/** Follows the revisions of one collection's documents through a live list. */
import { refuse } from '@joinery/http-client/common'
import { type ListUpdate, RemoteList } from '@joinery/sync'
import type { ClientContext } from '../document/context.ts'
import type { Revision } from './catalog.ts'

export interface Listed extends Revision {
  readonly id: string
  readonly type: string
  /** The time of the last change by the device's clock, if the server has reported it. */
  readonly changedAtMs?: number | undefined
}

export class LiveRevisions {
  readonly #context: ClientContext
  readonly #remote: RemoteList
  readonly #rows = new Map<string, Listed>()
  #isClosed = false
  #wake: (() => void) | undefined

  constructor(context: ClientContext, prefix: string, onChange: () => void) {
    this.#context = context
    const remote: RemoteList = new RemoteList(
      {
        prefix,
        // A parked connection stays live and misses nothing, so it needs no times when it wakes.
        get query() {
          return { fields: {}, revisions: remote.state === 'live' ? 'undated' : 'dated' } as const
        },
      },
      {
        onUpdate: (update) => {
          if (remote.state === 'live') onChange()
          this.#take(update)
        },
        onStatus: () => this.#wake?.(),
      },
    )
    this.#remote = remote
    context.session.add(remote)
  }

  /** Waits for the list. Returns undefined if the server refuses it, or keeps putting it off. */
  async read(timeoutMs: number): Promise<Listed[] | undefined> {
    if (!this.#isClosed && this.#remote.state === 'connecting') {
      let cancel: (() => void) | undefined
      await new Promise<void>((resolve) => {
        this.#wake?.()
        this.#wake = resolve
        cancel = this.#context.host.setTimer(timeoutMs, resolve)
      })
      cancel?.()
    }
    if (this.#isClosed) refuse('CLIENT_CLOSED', 'the list was closed')
    return this.#remote.state === 'live' ? [...this.#rows.values()] : undefined
  }

  close(): void {
    this.#isClosed = true
    this.#wake?.()
    this.#context.session.unfollow(this.#remote)
  }

  #take({ isWhole, rows, gone }: ListUpdate): void {
    const { session, host, clock } = this.#context
    const aheadMs = host.nowMs() - clock.nowMs()
    if (isWhole) this.#rows.clear()
    for (const id of gone) this.#rows.delete(id)
    for (const [id, values] of rows) {
      const [type, incarnation, version, time] = values as [string, string, number, number | null]
      const changedAtMs = time ? time + aheadMs : undefined
      this.#rows.set(id, { id, type, storeId: session.storeId, incarnation, version, changedAtMs })
    }
  }
}
