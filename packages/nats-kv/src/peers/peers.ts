/**
 * Tracks the agents of other sites. When one reconnects, its operations are fetched immediately and the two buckets are
 * compared. Buckets are also compared periodically.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { Replica } from '../merge/replica.ts'
import { BATCH_FORMAT } from '../nats/operation-codec.ts'
import type { OperationStream } from '../nats/operation-stream.ts'
import type { Site } from '../nats/site.ts'
import type { ReconcileOptions } from '../options.ts'
import type { AgentStatus, PeerStatus, Reconciled } from '../status.ts'
import { requestStatus } from './exchange.ts'
import { type Arrival, type Peer, type Presence, PresenceTable } from './presence.ts'
import { reconcile } from './reconciliation.ts'

/** The polling interval and the timeout when waiting for in-flight operations to be applied. */
const SETTLE_CHECK_MS = 100
const SETTLE_MS_MAX = 30_000
const SOURCES_CHECK_MS = 2_000
const QUIET_MS = 3_000

export interface PeersOptions {
  readonly source: OperationStream
  readonly replica: Replica
  readonly reconcile: ReconcileOptions
  readonly own: { readonly instance: string; readonly beganMs: number }
  readonly wantsBatches: boolean
  /** Told repeatedly whether the agents of all sites want batches. */
  readonly onAgreement: (areBatchesAgreed: boolean) => void
  readonly onNameTaken: () => void
}

export class Peers {
  readonly #site: Site
  readonly #options: PeersOptions
  readonly #presence: PresenceTable
  /** Tasks run one after the other: concurrent changes to the operation stream would undo each other. */
  #work: Promise<void> = Promise.resolve()
  readonly #timers: NodeJS.Timeout[] = []
  /** Per peer whose bucket differs: both checksums, and the number of consecutive checks without a change. */
  #differing = new Map<string, { readonly sums: string; readonly checks: number }>()
  #isStopped = false
  #last: { readonly reconciled: Reconciled; readonly atMs: number } | undefined

  constructor(site: Site, options: PeersOptions) {
    this.#site = site
    this.#options = options
    this.#presence = new PresenceTable(site, {
      own: () => this.#own(),
      onArrival: (peer, arrival) => this.#enqueue(() => this.#welcome(peer, arrival), peer),
      onHeard: () => options.onAgreement(this.#areBatchesAgreed()),
      onNameTaken: options.onNameTaken,
    })
  }

  start(): void {
    this.#presence.start()
    this.#timers.push(setInterval(() => this.#enqueue(() => this.#fetchFromSilentSources()), SOURCES_CHECK_MS))
    const { everyMs } = this.#options.reconcile
    if (everyMs === 0) return
    this.#timers.push(setInterval(() => this.#compareAll(), everyMs))
    this.#timers.push(setInterval(() => this.#compareQuiet(), QUIET_MS))
  }

  /** Stops, but waits for the current task, which may have temporarily removed the stream's sources. */
  async stop(): Promise<void> {
    this.#isStopped = true
    for (const timer of this.#timers) clearInterval(timer)
    this.#presence.stop()
    await this.#work
  }

  all(): readonly Peer[] {
    return this.#presence.peers()
  }

  status(): Pick<AgentStatus, 'peers' | 'reconciled'> {
    const now = performance.now()
    const peers = this.#presence.peers().map((peer) => statusOf(peer, now))
    if (this.#last === undefined) return { peers }
    return { peers, reconciled: { ...this.#last.reconciled, agoMs: Math.round(now - this.#last.atMs) } }
  }

  #own(): Presence {
    const { node, domain } = this.#site
    const { own, replica, wantsBatches } = this.#options
    return {
      instance: own.instance,
      node_id: node,
      ...(domain !== undefined && { domain }),
      uptime_ms: Math.round(performance.now() - own.beganMs),
      breaks: this.#site.publisher.breaks,
      sum: replica.table.total(),
      ...(wantsBatches && { format: BATCH_FORMAT }),
    }
  }

  /** A site that this one fetches from, but has not heard from, may have an agent that cannot read batches. */
  #areBatchesAgreed(): boolean {
    const { wantsBatches, source } = this.#options
    const heard = this.#presence.peers().map(({ presence }) => presence)
    return (
      wantsBatches &&
      heard.every(({ format = 1 }) => format >= BATCH_FORMAT) &&
      [...source.domains].every((domain) => heard.some((peer) => peer.domain === domain))
    )
  }

  async #welcome(peer: Presence, arrival: Arrival): Promise<void> {
    const { source, reconcile: when } = this.#options
    const { node_id: node, domain } = peer
    this.#site.logger.info({ peer: node, domain, arrival }, 'connected to another site')
    const isNew = domain !== undefined && (await source.add(domain))
    if (!isNew && arrival !== 'restarted') await source.fetchNow()
    // Only one side runs the comparison: the newer agent or, after a reconnect, the one whose name sorts first.
    const isFirst = arrival === 'returned' ? this.#site.node < node : this.#own().uptime_ms < peer.uptime_ms
    if (isFirst && (arrival === 'returned' ? when.onReconnect : when.onStart)) await this.#compare(peer)
  }

  /** Restarts stalled sources. Servers back off even after a link outage that is too brief for agents to notice. */
  async #fetchFromSilentSources(): Promise<void> {
    const { source } = this.#options
    const silent = await source.silent()
    const isReachable = ({ isThere, presence: { domain } }: Peer): boolean =>
      isThere && domain !== undefined && silent.has(domain)
    if (this.#presence.peers().some(isReachable)) await source.fetchNow()
  }

  #compareAll(): void {
    for (const { presence, isThere, isEqual } of this.#presence.peers()) {
      if (isThere && !isEqual) this.#enqueue(() => this.#compare(presence), presence)
    }
  }

  /** Reconciles buckets that differ although neither has changed recently, which indicates a lost operation. */
  #compareQuiet(): void {
    const before = this.#differing
    const differing = this.#presence.peers().filter(({ isThere, isEqual }) => isThere && !isEqual)
    const own = this.#options.replica.table.total()
    this.#differing = new Map()
    for (const { presence } of differing) {
      const { node_id: node, sum } = presence
      const sums = `${own} ${sum}`
      const last = before.get(node)
      const checks = last?.sums === sums ? last.checks + 1 : 0
      this.#differing.set(node, { sums, checks })
      // Back off exponentially: a difference can be permanent, for example if one site rejects another's value.
      if (checks > 0 && (checks & (checks - 1)) === 0) this.#enqueue(() => this.#compare(presence), presence)
    }
  }

  async #compare(peer: Presence): Promise<void> {
    await this.#settle(peer)
    if (this.#isStopped) return
    const reconciled = await reconcile(this.#site, peer, this.#options.replica)
    this.#last = { reconciled, atMs: performance.now() }
    const level = reconciled.differed === 0 ? 'debug' : 'info'
    this.#site.logger[level](reconciled, 'compared the bucket with another site')
  }

  /** Waits until both sides have applied all in-flight operations, which would otherwise appear to be missing. */
  async #settle({ instance }: Presence): Promise<void> {
    const endMs = performance.now() + SETTLE_MS_MAX
    while (!this.#isStopped && performance.now() < endMs) {
      const both = await Promise.all([this.#options.source.backlog(), requestStatus(this.#site, instance)])
      if (both.every(({ pending, ackPending, lag, isFetching }) => isFetching && pending + ackPending + lag === 0))
        return
      await delay(SETTLE_CHECK_MS)
    }
  }

  #enqueue(work: () => Promise<void>, peer?: Presence): void {
    this.#work = this.#work.then(async () => {
      if (this.#isStopped) return
      await work().catch((error) => {
        if (!this.#isStopped)
          this.#site.logger.warn(
            { err: error, peer: peer?.node_id },
            'an exchange with another site failed; will retry later',
          )
      })
    })
  }
}

function statusOf({ presence, heardMs, isThere, isEqual }: Peer, nowMs: number): PeerStatus {
  const { node_id: node, domain } = presence
  return { node, ...(domain !== undefined && { domain }), isThere, silentMs: Math.round(nowMs - heardMs), isEqual }
}
