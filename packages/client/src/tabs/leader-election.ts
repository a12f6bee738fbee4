/** Leader election among tabs, for the storage tab and for each document's leader. */
import type { Bus } from './bus.ts'

export interface LeaderElectionOptions {
  readonly bus: Bus
  readonly topic: string
  /** Called when this tab becomes the leader. Call `announce` to notify the other tabs. */
  readonly onLead: () => void
  /** Called when this tab is elected. If the result is true, the tab declines and goes to the back of the queue. */
  readonly mustYield?: (() => Promise<boolean>) | undefined
  /** Called whenever another tab announces that it is the leader. */
  readonly onLeader: (leader: string, news: never) => void
}

type Said = { readonly is: 'who' } | { readonly is: 'leads'; readonly news: unknown }

/** Elects one tab, and a successor when it closes. Lock names start with `seat/` to match earlier releases. */
export class LeaderElection {
  readonly #options: LeaderElectionOptions
  readonly #seat: string
  #stopWaiting: (() => void) | undefined
  #hasLeft = false
  #release: (() => void) | undefined
  #news: { readonly of: unknown } | undefined
  readonly #unlisten: () => void

  constructor(options: LeaderElectionOptions) {
    this.#options = options
    const { bus, topic, onLeader } = options
    this.#seat = `seat/${topic}`
    this.#unlisten = bus.on<Said>(this.#seat, (said, from) => {
      if (said.is === 'who') {
        if (this.#news !== undefined) bus.post(this.#seat, { is: 'leads', news: this.#news.of }, from)
      }
      // Ignore announcements while this tab leads: the previous leader's last message may arrive late.
      else if (this.#release === undefined && !bus.displaced.has(from)) onLeader(from, said.news as never)
    })
    this.#queue()
    bus.alive.then(
      () => bus.post(this.#seat, { is: 'who' }),
      () => {
        // Ignore the error: a page that is not allowed to use locks shares nothing with other tabs.
      },
    )
  }

  #queue(): void {
    const { bus } = this.#options
    const waiting = new AbortController()
    const stop = (): void => {
      if (bus.candidacies.get(this.#seat) === steal) bus.candidacies.delete(this.#seat)
      waiting.abort()
    }
    const elected = (release: () => void): void => {
      stop()
      void this.#elected(release)
    }
    const steal = async (): Promise<void> => {
      if (!waiting.signal.aborted) elected(await bus.hold(this.#seat, { steal: true }))
    }
    this.#stopWaiting = stop
    bus.candidacies.set(this.#seat, steal)
    bus.hold(this.#seat, { signal: waiting.signal }).then(elected, () => {
      // The wait was aborted: this tab left the election or stole the lock.
    })
  }

  async #elected(release: () => void): Promise<void> {
    const { mustYield, onLead } = this.#options
    const yields = mustYield !== undefined && (await mustYield())
    if (this.#hasLeft) return release()
    if (yields) {
      this.#queue()
      return release()
    }
    this.#release = release
    onLead()
  }

  get leads(): boolean {
    return this.#release !== undefined
  }

  /** Notifies the other tabs that this tab is the leader. */
  announce(news: unknown): void {
    this.#news = { of: news }
    this.#options.bus.post(this.#seat, { is: 'leads', news })
  }

  leave(): void {
    this.#hasLeft = true
    this.#stopWaiting?.()
    this.#unlisten()
    this.#release?.()
  }
}
