/**
 * Decides which agent serves a bucket at a site. The owner writes only for `leaseMs` after it last read its own name in
 * the owner record. A standby replaces the record of a silent owner, and waits for that long before it serves.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { NoRespondersError, RequestError } from '@nats-io/transport-node'
import { NatsKvError } from '../errors.ts'
import { type ClockStore, type Owner, readOwner, replaced } from './clock-store.ts'
import { listen } from './listen.ts'
import { agentSubject } from './names.ts'
import type { Site } from './site.ts'

const PING = 'ping'
const PING_MS = 2_000
/** How often per lease the owner confirms it, and a standby checks on the owner. */
const CHECKS = 5

export class Ownership {
  readonly #site: Site
  readonly #store: ClockStore
  readonly #own: Owner
  readonly #onReplaced: (error: NatsKvError) => void
  #timer: ReturnType<typeof setInterval> | undefined

  /** @param onReplaced called when another agent has taken over, so this agent must stop. */
  constructor(site: Site, store: ClockStore, own: Owner, onReplaced: (error: NatsKvError) => void) {
    this.#site = site
    this.#store = store
    this.#own = { ...own, lease_ms: site.limits.leaseMs }
    this.#onReplaced = onReplaced
  }

  /** Becomes the owner at once. Throws if the previous owner is still running. */
  async claim(): Promise<void> {
    const before = await this.#store.owner()
    // Only "no responders" proves that the agent has stopped. A timeout may just mean that it is busy.
    if (before !== undefined && (await this.#ping(before, PING_MS)) !== 'absent') throw this.#running(before)
    await this.#register()
  }

  /** Becomes the owner once the previous one has stopped or fallen silent. Calls `onWaiting` if that takes time. */
  async succeed(onWaiting: () => void): Promise<void> {
    const before = await this.#vacancy(onWaiting)
    await this.#register()
    await delay(before?.lease_ms ?? 0, undefined, { signal: this.#site.closing })
    await this.#confirm()
  }

  /** Gives up the lease, so that a standby need not wait for its end. */
  async resign(): Promise<void> {
    this.release()
    await this.#store.setOwner({ ...this.#own, lease_ms: 0 })
  }

  /** Stops writing, and lets the lease run out. */
  release(): void {
    clearInterval(this.#timer)
    this.#site.lease.revoke()
  }

  async #register(): Promise<void> {
    const { connection, health, lease, limits, closing } = this.#site
    listen(connection, agentSubject(this.#own.instance, PING), (message) => void message.respond())
    const askedMs = performance.now()
    await this.#store.setOwner(this.#own)
    closing.throwIfAborted()
    lease.extend(askedMs + limits.leaseMs)
    this.#timer = setInterval(() => {
      this.#confirm().then(
        () => health.succeeded(this),
        (error) => health.failed(this, error),
      )
    }, limits.leaseMs / CHECKS)
  }

  async #confirm(): Promise<void> {
    const { manager, bucket, lease, limits } = this.#site
    const askedMs = performance.now()
    const { instance } = (await readOwner(manager, bucket)) ?? this.#own
    if (instance === this.#own.instance) lease.extend(askedMs + limits.leaseMs)
    else this.#onReplaced(replaced())
  }

  /** Waits until the bucket has no working owner. Returns the last one. */
  async #vacancy(onWaiting: () => void): Promise<Owner | undefined> {
    const { limits, logger, closing } = this.#site
    let watched: string | undefined
    for (let silentMs = 0; ;) {
      const owner = await this.#store.owner()
      if (owner === undefined || owner.lease_ms === 0) return owner
      if (owner.instance !== watched) silentMs = 0
      if (silentMs >= limits.leaseMs) return owner
      const askedMs = performance.now()
      const answer = await this.#ping(owner, limits.leaseMs)
      // The successor continues with the consumer and the unacknowledged operations of the same name.
      if (answer === 'answered' && owner.node_id !== this.#own.node_id) throw this.#running(owner)
      // An agent that restarts after a crash only has to wait for the end of the lease.
      if (watched === undefined && answer === 'absent') return owner
      if (watched === undefined) logger.info({ node: owner.node_id }, 'the agent is waiting as a standby')
      watched = owner.instance
      onWaiting()
      await delay(limits.leaseMs / CHECKS, undefined, { signal: closing })
      silentMs = answer === 'answered' ? 0 : silentMs + performance.now() - askedMs
    }
  }

  async #ping({ instance }: Owner, timeout: number): Promise<'answered' | 'absent' | 'late'> {
    try {
      await this.#site.connection.request(agentSubject(instance, PING), '', { timeout })
      return 'answered'
    } catch (error) {
      const isAbsent = error instanceof NoRespondersError || (error instanceof RequestError && error.isNoResponders())
      return isAbsent ? 'absent' : 'late'
    }
  }

  #running({ node_id: node }: Owner): NatsKvError {
    const message = `an agent named ${node} is already running for the bucket ${this.#site.bucket}`
    return new NatsKvError('NATS_KV_AGENT_RUNS', message)
  }
}
