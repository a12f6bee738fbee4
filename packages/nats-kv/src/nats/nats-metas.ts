/**
 * Stores each entry's stamp under the same key in a separate bucket, as `{"ts":12,"node_id":"site-a","deleted":false}`.
 * Writes are batched after a short delay, keeping only the latest stamp per key.
 */
import type { Meta, MetaStore } from '../merge/ports.ts'
import { EncodedHeaders } from './encoded-headers.ts'
import { KV_OPERATION, metaBucket, REVISION, subjectOf } from './names.ts'
import type { Outgoing } from './publisher.ts'
import type { Site } from './site.ts'

/** Messages per batch. */
const MESSAGES_MAX = 1_000

export class NatsMetas implements MetaStore {
  readonly #site: Site
  /** Pending writes by key. An undefined value removes the stamp. */
  #waiting = new Map<string, Meta | undefined>()
  #next: Promise<void> | undefined
  #current: Promise<void> = Promise.resolve()

  constructor(site: Site) {
    this.#site = site
  }

  set(key: string, meta: Meta | undefined): void {
    this.#waiting.set(key, meta)
    this.#next ??= this.#soon()
  }

  /** Resolves once all pending stamps are stored. */
  stored(): Promise<void> {
    return this.#next ?? this.#current
  }

  async #soon(): Promise<void> {
    const { limits } = this.#site
    await new Promise((resolve) => setTimeout(resolve, limits.metaDelayMs))
    // Batches are written one after the other, so that an older stamp never replaces a newer one.
    await this.#current
    const batch = this.#waiting
    this.#waiting = new Map()
    this.#next = undefined
    this.#current = this.#write(batch)
    await this.#current
  }

  async #write(batch: ReadonlyMap<string, Meta | undefined>): Promise<void> {
    const { publisher, retry } = this.#site
    const messages = [...batch].map(([key, meta]) => this.#messageOf(key, meta))
    for (let i = 0; i < messages.length; i += MESSAGES_MAX) {
      await retry('store stamps', () => publisher.publishAll(messages.slice(i, i + MESSAGES_MAX)))
    }
  }

  #messageOf(key: string, meta: Meta | undefined): Outgoing {
    const subject = subjectOf(metaBucket(this.#site.bucket), key)
    if (meta === undefined)
      return { subject, payload: undefined, headers: new EncodedHeaders({ [KV_OPERATION]: 'DEL' }) }
    const { stamp, deleted, revision } = meta
    const payload = Buffer.from(JSON.stringify({ ts: stamp.ts, node_id: stamp.node, deleted }))
    return { subject, payload, headers: new EncodedHeaders({ [REVISION]: revision }) }
  }
}
