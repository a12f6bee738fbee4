/** The owner's side of a watch: tells the nodes that have subscribed to a document when its stored state changes. */
import { type Hash64, ZERO } from '../hash64.ts'
import type { IncarnationKey, NodeId } from '../messages/messages.ts'
import { remoteWatchesMax } from './limits.ts'
import { currentOf } from './replicas.ts'
import type { Site } from './site.ts'
import { RENEW_MS } from './watches.ts'
import { changed, watch } from './wire.ts'

const LEASE_MS = 3 * RENEW_MS

export class Watchers {
  readonly #site: Site
  /** When the subscription of each node to each document ends. */
  readonly #leases = new Map<string, Map<NodeId, number>>()
  #count = 0
  /** The documents of which each node has yet to be told. A call to it is under way. */
  readonly #untold = new Map<NodeId, Set<string>>()

  constructor(site: Site) {
    this.#site = site
    site.callee.serve(watch, (from, documents, respond) => {
      for (const document of documents) this.#lease(from, document)
      respond(documents.map((document) => this.#itemFor(from, document)))
    })
  }

  has(document: string): boolean {
    return this.#leases.has(document)
  }

  /** Call this when a write to the store begins. */
  writing(key: IncarnationKey): void {
    this.#site.parts.documents.index.peek(key)?.whenDurable(() => {
      for (const node of this.#leases.get(key.document)?.keys() ?? []) {
        if (!this.#untold.has(node)) this.#site.delays.after(0, () => this.#tell(node))
        this.#untold.set(node, (this.#untold.get(node) ?? new Set<string>()).add(key.document))
      }
    })
  }

  #tell(node: NodeId): void {
    const documents = [...(this.#untold.get(node) ?? [])]
    if (documents.length === 0) {
      this.#untold.delete(node)
      return
    }
    this.#untold.set(node, new Set())
    const states = documents.map((document) => ({ document, item: this.#itemFor(node, document) }))
    this.#site.caller.call(node, changed, states, () => this.#tell(node))
  }

  #lease(node: NodeId, document: string): void {
    const { layout, delays, parts } = this.#site
    const leases = this.#leases.get(document) ?? new Map<NodeId, number>()
    if (!leases.has(node)) {
      if (this.#count >= remoteWatchesMax || !this.#site.admits(node, layout.shardOf(document))) return
      if (this.#count === 0) delays.after(LEASE_MS, () => this.#expire())
      this.#count += 1
    }
    this.#leases.set(document, leases.set(node, parts.context.nowMs + LEASE_MS))
  }

  #expire(): void {
    const { delays, parts } = this.#site
    for (const [document, leases] of this.#leases) {
      for (const [node, untilMs] of leases) if (untilMs <= parts.context.nowMs && leases.delete(node)) this.#count -= 1
      if (leases.size === 0) this.#leases.delete(document)
    }
    if (this.#count > 0) delays.after(LEASE_MS, () => this.#expire())
  }

  #itemFor(node: NodeId, document: string): Hash64 {
    const { layout, parts } = this.#site
    const { key, exists } = currentOf(this.#site, document)
    const isShown = exists && this.#site.admits(node, layout.shardOf(document))
    return (isShown && parts.documents.index.peek(key)?.digestItem) || ZERO
  }
}
