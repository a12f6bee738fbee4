/** Follows watched documents that other nodes own. Subscribes at all owners, because a read may go to any of them. */
import { batches, pushTo } from '@joinery/core/internal'
import { type Hash64, sameHash } from '../hash64.ts'
import type { NodeId } from '../messages/messages.ts'
import type { Site } from './site.ts'
import { changed, watch } from './wire.ts'

/** The interval at which subscriptions are renewed. That also makes up for lost notifications and restarts. */
export const RENEW_MS = 5_000
const DOCUMENTS_PER_CALL = 1_000

export class Watches {
  readonly #site: Site
  readonly #watched = new Set<string>()
  /** For each watched document that this node does not own, the last state on each owner. */
  readonly #remote = new Map<string, Map<NodeId, Hash64>>()
  readonly #new: string[] = []
  #isRenewing = false

  constructor(site: Site) {
    this.#site = site
    site.callee.serve(changed, (from, states, respond) => {
      for (const { document, item } of states) this.#take(from, document, item)
      respond(true)
    })
  }

  set(document: string, isWatched: boolean): void {
    if (isWatched) {
      this.#watched.add(document)
      this.#follow(document)
    } else {
      this.#watched.delete(document)
      this.#remote.delete(document)
    }
  }

  /** Follows a new layout. */
  reset(): void {
    for (const document of this.#watched) this.#follow(document)
  }

  #follow(document: string): void {
    const { layout, delays, outputs } = this.#site
    const shard = layout.shardOf(document)
    if (shard.rule === undefined || this.#site.owns(shard)) {
      if (this.#remote.delete(document)) outputs.push({ type: 'outdated', document })
      return
    }
    const known = [...(this.#remote.get(document) ?? [])].filter(([owner]) => shard.owners.includes(owner))
    this.#remote.set(document, new Map(known))
    if (this.#new.push(document) === 1) delays.after(0, () => this.#subscribe(this.#new.splice(0)))
    this.#renewLater()
  }

  #renewLater(): void {
    if (this.#isRenewing || this.#remote.size === 0) return
    this.#isRenewing = true
    this.#site.delays.after(RENEW_MS, () => {
      this.#isRenewing = false
      this.#subscribe(this.#remote.keys())
      this.#renewLater()
    })
  }

  #subscribe(documents: Iterable<string>): void {
    const { layout, caller } = this.#site
    const byOwner = new Map<NodeId, string[]>()
    for (const document of documents) {
      for (const owner of layout.shardOf(document).owners) if (this.#site.isUp(owner)) pushTo(byOwner, owner, document)
    }
    for (const [owner, all] of byOwner) {
      for (const some of batches(all, DOCUMENTS_PER_CALL)) {
        caller.call(owner, watch, some, (items = []) => {
          for (const [i, item] of items.slice(0, some.length).entries()) this.#take(owner, some[i] as string, item)
        })
      }
    }
  }

  #take(owner: NodeId, document: string, item: Hash64): void {
    const states = this.#remote.get(document)
    const last = states?.get(owner)
    if (states === undefined || (last !== undefined && sameHash(last, item))) return
    states.set(owner, item)
    this.#site.outputs.push({ type: 'outdated', document })
  }
}
