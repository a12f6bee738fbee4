/**
 * Discovers nodes over libp2p. Each node announces its address on a gossipsub topic and connects to a few of the
 * others. After writes it sends a change notification, and the others compare their data with it. The data itself uses
 * the nodes' own connections, because gossipsub does not guarantee delivery.
 */
import { Contacts } from '../gossip/contacts.ts'
import type { GossipBridge, GossipBridgeOptions } from '../gossip/port.ts'
import { Recurring } from '../gossip/recurring.ts'
import { decodeAnnouncement, encodeAnnouncement } from './announcement.ts'
import { type Libp2pLimits, libp2pLimits } from './limits.ts'

/** The subset of the libp2p gossipsub API that the bridge uses. */
export interface Pubsub {
  /** Starts receiving the messages of a topic. */
  subscribe(topic: string): void
  /** Stops receiving the messages of a topic. */
  unsubscribe(topic: string): void
  /** Sends a message to the subscribers of a topic. */
  publish(topic: string, data: Uint8Array): Promise<unknown>
  /** Listens for messages, or for peers that join or leave a topic. */
  addEventListener(type: 'message', listener: (event: PubsubMessage) => void): void
  addEventListener(type: 'subscription-change', listener: () => void): void
  /** Removes a listener that `addEventListener` added. */
  removeEventListener(type: 'message', listener: (event: PubsubMessage) => void): void
  removeEventListener(type: 'subscription-change', listener: () => void): void
}

/** The event that gossipsub dispatches for a received message. */
export interface PubsubMessage {
  /** The message's topic, content and sender. */
  readonly detail: {
    readonly topic: string
    readonly data: Uint8Array
    /** The peer that signed the message. Gossipsub signs by default; unsigned messages are ignored. */
    readonly from?: { toString(): string }
  }
}

/** Options of `gossipsubBridge`. */
export interface GossipsubBridgeOptions extends GossipBridgeOptions {
  /** The gossipsub service of your libp2p peer. */
  readonly pubsub: Pubsub
  /** The gossipsub topic. Must be the same on all nodes of a cluster. */
  readonly topic: string
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<Libp2pLimits>
}

/** Creates a bridge over which nodes discover each other and announce changes through libp2p gossipsub. */
export function gossipsubBridge(options: GossipsubBridgeOptions): GossipBridge {
  return new Bridge(options)
}

interface Heard {
  readonly address: string
  readonly heardMs: number
}

class Bridge implements GossipBridge {
  readonly #options: GossipsubBridgeOptions
  readonly #limits: Libp2pLimits
  readonly #contacts: Contacts
  readonly #announcing: Recurring
  readonly #choosing: Recurring
  /** The node address that each libp2p peer announced, least recently announced first. */
  readonly #heard = new Map<string, Heard>()
  /** Whether there is a write that has not been announced yet. */
  #hasChanged = false
  #isStopped = false

  constructor(options: GossipsubBridgeOptions) {
    this.#options = options
    this.#limits = { ...libp2pLimits, ...options.limits }
    const { pubsub, topic, scheduler } = options
    const { announceMsMin: msMin, announceMsMax: msMax, chooseMsMin } = this.#limits
    this.#contacts = new Contacts(options, this.#limits)
    this.#announcing = new Recurring({ scheduler, msMin, msMax, run: () => void this.#announce() })
    this.#choosing = new Recurring({ scheduler, msMin: chooseMsMin, msMax, run: () => this.#choose() })
    pubsub.addEventListener('message', this.#hear)
    pubsub.addEventListener('subscription-change', this.#greet)
    pubsub.subscribe(topic)
    this.#announcing.ask()
  }

  ring(): void {
    if (this.#isStopped) return
    this.#hasChanged = true
    this.#announcing.ask()
  }

  async stop(): Promise<void> {
    if (this.#isStopped) return
    this.#isStopped = true
    const { pubsub, topic } = this.#options
    this.#announcing.stop()
    this.#choosing.stop()
    this.#contacts.clear()
    pubsub.removeEventListener('message', this.#hear)
    pubsub.removeEventListener('subscription-change', this.#greet)
    pubsub.unsubscribe(topic)
  }

  async #announce(): Promise<void> {
    const { pubsub, topic, node, address } = this.#options
    const news = this.#hasChanged
    this.#hasChanged = false
    try {
      await pubsub.publish(topic, encodeAnnouncement({ node, address, news }))
    } catch {
      // Publishing usually fails for lack of subscribers. It is retried periodically and when a peer subscribes.
      this.#hasChanged ||= news
    }
  }

  /** Announces this node when a peer's subscriptions change. */
  #greet = (): void => this.#announcing.ask()

  #hear = ({ detail: { topic, data, from } }: PubsubMessage): void => {
    const { peers, node, scheduler } = this.#options
    if (topic !== this.#options.topic || from === undefined) return
    const announced = decodeAnnouncement(data, this.#limits.announcementBytesMax)
    if (announced === undefined || announced.node === node) return
    if (announced.news) peers.doorbell(announced.node)
    const peer = from.toString()
    const before = this.#heard.get(peer)?.address ?? ''
    this.#heard.delete(peer)
    if (announced.address !== '' && this.#heard.size < this.#limits.announcedMax) {
      this.#heard.set(peer, { address: announced.address, heardMs: scheduler.nowMs() })
    }
    if (announced.address !== before) this.#choosing.ask()
  }

  /** Expires silent nodes, and chooses contacts among the rest. */
  #choose(): void {
    const sinceMs = this.#options.scheduler.nowMs() - this.#limits.silentMsMax
    for (const [peer, { heardMs }] of this.#heard) {
      if (heardMs >= sinceMs) break
      this.#heard.delete(peer)
    }
    this.#contacts.choose(new Set([...this.#heard.values()].map(({ address }) => address)))
  }
}
