/** Asks one owner to confirm documents. Hashes suffice for most; only those that differ need their frontiers. */
import { nameOfKey } from '../documents/replica.ts'
import type { Hash64 } from '../hash64.ts'
import type { NodeId } from '../messages/messages.ts'
import type { Shard } from './layout.ts'
import type { Site } from './site.ts'
import { match, type Offered, offer } from './wire.ts'

export interface State extends Offered {
  readonly item: Hash64
  /** Whether this node has credits of a bounded counter in it. */
  readonly hasCredits: boolean
}

type OnConfirmed = (confirmed: readonly State[]) => void

/** The offers of one shard to one owner, under the current layout. */
export class Offers {
  readonly #site: Site
  readonly #version: string
  readonly #shard: Shard
  readonly #owner: NodeId
  /**
   * The incarnations that were sent whole. That happens once, since the owner may be ahead. They stay listed after a
   * confirmation: a drop needs all owners to confirm in one round, and a round that sends confirms nothing.
   */
  readonly #sent = new Set<string>()

  constructor(site: Site, shard: Shard, owner: NodeId) {
    this.#site = site
    this.#version = site.layout.version
    this.#shard = shard
    this.#owner = owner
  }

  make(states: readonly State[], then: OnConfirmed): void {
    if (states.length > 0 && this.#site.isResponsive(this.#owner)) this.#match(states, then)
    else then([])
  }

  #match(states: readonly State[], then: OnConfirmed): void {
    const request = { version: this.#version, shard: this.#shard.index, items: states.map(({ item }) => item) }
    this.#site.caller.call(this.#owner, match, request, (answer) => {
      if (answer === undefined) return then([])
      const equal = states.filter((_, i) => answer.equal[i])
      const others = states.filter((_, i) => !answer.equal[i])
      const offered = answer.wantsContent ? this.#sendNew(others) : others
      if (offered.length === 0) return then(equal)
      this.#site.caller.call(this.#owner, offer, { version: this.#version, offered }, (included) =>
        then([...equal, ...offered.filter((_, i) => included?.[i])]),
      )
    })
  }

  /** Sends content as if the owner had requested it with empty frontiers. Returns the states that were sent before. */
  #sendNew(states: readonly State[]): State[] {
    const repeated = states.filter(({ key }) => this.#sent.has(nameOfKey(key)))
    const lives = states
      .filter((state) => !repeated.includes(state) && this.#site.isStoredBy(this.#owner, state.key))
      .map(({ key }) => ({ ...key, ended: false, entries: [], after: '', through: '' }))
    for (const key of lives) this.#sent.add(nameOfKey(key))
    const request = { kind: 'frontiers', complete: false, answer: true, unknown: [], lives } as const
    this.#site.parts.repair.receive(this.#owner, request)
    return repeated
  }
}
