/** Updates to piggyback on messages. Each is sent a few times, the least often sent first. */

interface Queued<N> {
  readonly news: N
  times: number
}

export interface NewsQueueOptions {
  /** Maximum updates per message. */
  readonly perMessage: number
  /** Retransmit multiplier: each update is sent `times` × log10(members) times, rounded up. */
  readonly times: number
}

export class NewsQueue<N extends { readonly node: string }> {
  readonly #queued = new Map<string, Queued<N>>()
  readonly #options: NewsQueueOptions

  constructor(options: NewsQueueOptions) {
    this.#options = options
  }

  get isEmpty(): boolean {
    return this.#queued.size === 0
  }

  /** Queues an update, replacing any older one about the same node. */
  add(news: N): void {
    this.#queued.set(news.node, { news, times: 0 })
  }

  /** Returns the updates for the next message. `members` is the cluster size, which scales retransmissions. */
  take(members: number): N[] {
    const { perMessage, times } = this.#options
    const timesMax = times * Math.ceil(Math.log10(members + 1))
    const next = [...this.#queued.values()].sort((a, b) => a.times - b.times).slice(0, perMessage)
    for (const each of next) {
      each.times += 1
      if (each.times >= timesMax) this.#queued.delete(each.news.node)
    }
    return next.map(({ news }) => news)
  }
}
