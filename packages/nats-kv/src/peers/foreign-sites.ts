/**
 * Tracks sites that run third-party programs. They send no heartbeats, but their streams acknowledge messages on the
 * common subject: an ack from a domain without a known agent reveals such a site, and a missing ack reveals a
 * disconnect. These programs cannot compare buckets, so the whole bucket is republished when they reconnect.
 */
import type { Operation } from '../merge/ports.ts'
import type { Replica } from '../merge/replica.ts'
import { Gate } from '../nats/gate.ts'
import type { NatsOperationLog } from '../nats/nats-operation-log.ts'
import { isReplicable } from '../nats/operation-codec.ts'
import type { Site } from '../nats/site.ts'
import type { ReconcileOptions } from '../options.ts'
import type { Peer } from './presence.ts'

const CHECK_MS = 2_000
const FIRST_CHECK_MS = 250
/** How often to search for new sites. */
const DISCOVER_MS = 10_000
const PUBLISH_CONCURRENT_MAX = 128
/** To pick a probe, try up to `KEYS_TRIED` entries, and stop at the first that fits in `SMALL_BYTES`. */
const KEYS_TRIED = 16
const SMALL_BYTES = 256

type Published = readonly [operation: Operation, revision: number]

export interface ForeignSitesOptions {
  readonly replica: Replica
  readonly log: NatsOperationLog
  readonly reconcile: ReconcileOptions
  readonly peers: () => readonly Peer[]
}

/** The streams that send acknowledgements from one domain. Sites without a domain are counted together. */
interface Receivers {
  readonly streams: number
  /** The number of acknowledgements already known to be lost. */
  readonly missing: number
}

export class ForeignSites {
  readonly #site: Site
  readonly #options: ForeignSitesOptions
  readonly #known = new Map<string, Receivers>()
  readonly #disconnected = new Set<string>()
  #timer: ReturnType<typeof setInterval> | undefined
  #republishTimer: ReturnType<typeof setInterval> | undefined
  #current: Promise<void> | undefined
  #isStopped = false
  #publishedBefore = 0
  #checkedMs = Number.NEGATIVE_INFINITY
  #discoveredMs = Number.NEGATIVE_INFINITY
  #hasDiscovered = false

  constructor(site: Site, options: ForeignSitesOptions) {
    this.#site = site
    this.#options = options
  }

  start(): void {
    const { everyMs } = this.#options.reconcile
    this.#timer = setInterval(() => {
      const isDue = !this.#hasDiscovered || performance.now() - this.#checkedMs > CHECK_MS
      if (isDue) this.#do(() => this.#check())
    }, FIRST_CHECK_MS)
    if (everyMs > 0) this.#republishTimer = setInterval(() => this.#do(() => this.#republishIfNeeded()), everyMs)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    clearInterval(this.#timer)
    clearInterval(this.#republishTimer)
    await this.#current
  }

  /** Runs a task unless another is in progress. A skipped task runs again at its next interval. */
  #do(work: () => Promise<void>): void {
    this.#current ??= work()
      .catch((error) => this.#site.logger.debug({ err: error }, 'the search for sites without an agent failed'))
      .finally(() => {
        this.#current = undefined
      })
  }

  async #check(): Promise<void> {
    this.#checkedMs = performance.now()
    const { log } = this.#options
    const { published, acknowledged } = log.counts
    for (const name of acknowledged.keys()) {
      if (this.#known.has(name)) continue
      // Start with zero streams. `#discover` counts them below.
      this.#known.set(name, { streams: 0, missing: 0 })
      this.#disconnected.add(name)
    }
    for (const [name, { streams, missing }] of this.#known) {
      if (streams * this.#publishedBefore - (acknowledged.get(name) ?? 0) > missing) this.#disconnected.add(name)
    }
    this.#publishedBefore = published
    const isDue = performance.now() - this.#discoveredMs > DISCOVER_MS
    if (this.#disconnected.size > 0 || isDue) await this.#discover()
  }

  /** Republishes an existing entry as a probe, to see which streams acknowledge it. */
  async #discover(): Promise<void> {
    const { log, reconcile } = this.#options
    const [operation, revision = 0] = (await this.#smallestEntry()) ?? []
    if (operation === undefined) return
    // A repeated purge would make every site scan its log.
    const answers = await log.countReceivers({ ...operation, purges: false }, revision)
    if (!answers.has(this.#site.domain ?? '')) return
    this.#discoveredMs = performance.now()
    this.#hasDiscovered = true
    let [isNew, isBack] = [false, false]
    for (const [name, streams] of answers) {
      const before = this.#known.get(name)
      if (before !== undefined && streams < before.streams) continue
      if (before?.streams !== streams) isNew ||= this.#isForeign(name, streams)
      else if (this.#disconnected.has(name)) isBack ||= this.#isForeign(name, streams)
      else continue
      const { published, acknowledged } = log.counts
      this.#known.set(name, { streams, missing: streams * published - (acknowledged.get(name) ?? 0) })
      this.#disconnected.delete(name)
    }
    log.hasForeignSites = this.#hasForeignSites()
    if ((isNew && reconcile.onStart) || (isBack && reconcile.onReconnect)) await this.#republishAll()
  }

  /** Picks a small probe entry, because every site will store it. Skips purged and unreplicable keys. */
  async #smallestEntry(): Promise<Published | undefined> {
    const { replica } = this.#options
    let smallest: Published | undefined
    for (const key of this.#firstKeys()) {
      await replica.read(key, async (...entry) => {
        if (smallest === undefined || bytesOf(entry) < bytesOf(smallest)) smallest = entry
      })
      if (smallest !== undefined && bytesOf(smallest) <= SMALL_BYTES) break
    }
    return smallest
  }

  #firstKeys(): readonly string[] {
    const keys: string[] = []
    for (const key of this.#options.replica.table.keys()) {
      if (isReplicable(key, this.#site.limits)) keys.push(key)
      if (keys.length === KEYS_TRIED) break
    }
    return keys
  }

  #hasForeignSites(): boolean {
    return [...this.#known].some(([name, { streams }]) => this.#isForeign(name, streams))
  }

  /** Whether a domain has more streams than known agents, which indicates a third-party program. */
  #isForeign(name: string, streams: number): boolean {
    const { domain = '' } = this.#site
    const ours = this.#options.peers().filter(({ isThere, presence }) => isThere && (presence.domain ?? '') === name)
    return streams > ours.length + (name === domain ? 1 : 0)
  }

  async #republishIfNeeded(): Promise<void> {
    if (this.#hasForeignSites()) await this.#republishAll()
  }

  async #republishAll(): Promise<void> {
    const { replica } = this.#options
    const { logger } = this.#site
    const gate = new Gate(PUBLISH_CONCURRENT_MAX)
    logger.info({ keys: replica.table.size }, 'publishing the whole bucket for sites without an agent')
    for (const key of [...replica.table.keys()]) {
      const leave = await gate.enter()
      if (this.#isStopped) return
      void replica
        .repeat(key)
        .catch((error) => logger.warn({ err: error, key }, 'failed to republish an entry'))
        .finally(leave)
    }
  }
}

function bytesOf([{ key, value }]: Published): number {
  return key.length + (value?.length ?? 0)
}
