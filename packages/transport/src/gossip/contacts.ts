/** Chooses which of the nodes discovered by external gossip this node stays connected to. */
import type { Scheduler } from '@joinery/sync'
import type { GossipBridgeOptions, GossipedNode } from './port.ts'

export interface ContactLimits {
  /** Maximum number of contacts: discovered nodes that this node stays connected to. */
  readonly contactsMax: number
  /** A contact is replaced after this time if there are others to choose from. */
  readonly contactMsMax: number
}

interface Contact {
  readonly leave: () => void
  readonly sinceMs: number
}

export class Contacts {
  readonly #peers: GossipedNode
  readonly #scheduler: Scheduler
  readonly #random: (bound: number) => number
  readonly #limits: ContactLimits
  readonly #contacts = new Map<string, Contact>()

  constructor({ peers, scheduler, random }: Omit<GossipBridgeOptions, 'node' | 'address'>, limits: ContactLimits) {
    this.#peers = peers
    this.#scheduler = scheduler
    this.#random = random
    this.#limits = limits
  }

  /**
   * Updates the contacts from `found`, the addresses of all nodes that gossip reports as alive. Contacts are chosen at
   * random to spread the load, and rotated periodically because an address may be wrong.
   */
  choose(found: ReadonlySet<string>): void {
    const { contactsMax, contactMsMax } = this.#limits
    const nowMs = this.#scheduler.nowMs()
    const ageMsMax = found.size > contactsMax ? contactMsMax : Infinity
    for (const [address, { leave, sinceMs }] of this.#contacts) {
      if (found.has(address) && nowMs - sinceMs < ageMsMax) continue
      leave()
      this.#contacts.delete(address)
    }
    const others = [...found].filter((address) => !this.#contacts.has(address))
    while (this.#contacts.size < contactsMax && others.length > 0) {
      const [address] = others.splice(this.#random(others.length), 1)
      this.#add(address as string, nowMs)
    }
  }

  clear(): void {
    this.choose(new Set())
  }

  /** Connects to an address. Ignores an invalid one, because announcements are untrusted. */
  #add(address: string, sinceMs: number): void {
    try {
      this.#contacts.set(address, { leave: this.#peers.join(address), sinceMs })
    } catch (error) {
      if ((error as { readonly code?: unknown }).code !== 'TRANSPORT_ADDRESS') throw error
    }
  }
}
