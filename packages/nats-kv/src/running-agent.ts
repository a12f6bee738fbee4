/** Assembles and runs the parts of an agent, from its connection to NATS until it stops. */
import { setTimeout as delay, setImmediate } from 'node:timers/promises'
import { nuid } from '@nats-io/transport-node'
import { NatsKvError } from './errors.ts'
import { natsKvLimits } from './limits.ts'
import type { BlockClock } from './merge/block-clock.ts'
import { type Override, Replica } from './merge/replica.ts'
import { BucketComparison } from './nats/bucket-comparison.ts'
import { BucketReader } from './nats/bucket-reader.ts'
import { watchBucket } from './nats/bucket-watch.ts'
import { ClockStore } from './nats/clock-store.ts'
import { watchConnection } from './nats/connection-watch.ts'
import { digestOf } from './nats/digest.ts'
import { LogEraser } from './nats/log-eraser.ts'
import { NatsBucket } from './nats/nats-bucket.ts'
import { isForbidden } from './nats/nats-errors.ts'
import { NatsMetas } from './nats/nats-metas.ts'
import { NatsOperationLog } from './nats/nats-operation-log.ts'
import { openSite, refused } from './nats/open-site.ts'
import { OperationReader } from './nats/operation-reader.ts'
import { type Backlog, NO_BACKLOG, OperationStream } from './nats/operation-stream.ts'
import { Ownership } from './nats/ownership.ts'
import { whilePermitted } from './nats/permissions.ts'
import { recover } from './nats/recovery.ts'
import type { Site } from './nats/site.ts'
import type { AgentOptions } from './options.ts'
import { AgentRequests } from './peers/exchange.ts'
import { ForeignSites } from './peers/foreign-sites.ts'
import { Peers } from './peers/peers.ts'
import type { AgentStatus } from './status.ts'

/** How long a stopping agent may take to finish its current work. */
const FINISH_MS_MAX = 5_000

export class RunningAgent {
  readonly failed: Promise<never>
  readonly #site: Site
  readonly #options: AgentOptions
  readonly #closing: AbortController
  readonly #instance = nuid.next()
  readonly #beganMs = performance.now()
  readonly #source: OperationStream
  readonly #metas: NatsMetas
  readonly #store: ClockStore
  readonly #ownership: Ownership
  #state: 'starting' | 'serving' = 'starting'
  #fail: (error: unknown) => void = () => {}
  #unwatch: () => void = () => {}
  #stopping: Promise<void> | undefined
  #overrides = 0
  #parts: Parts | undefined
  #lastBacklog: Backlog = NO_BACKLOG

  /** Connects to NATS. The agent does nothing until `start`. */
  static async open(options: AgentOptions): Promise<RunningAgent> {
    const closing = new AbortController()
    const limits = { ...natsKvLimits, ...options.limits }
    return new RunningAgent(await openSite({ ...options, limits, closing: closing.signal }), options, closing)
  }

  private constructor(site: Site, options: AgentOptions, closing: AbortController) {
    this.#site = site
    this.#options = options
    this.#closing = closing
    this.#source = new OperationStream(site, options.operations)
    this.#metas = new NatsMetas(site)
    const onReplaced = (error: NatsKvError): void => {
      site.lease.revoke()
      this.#fail(error)
    }
    const { name: stream, durable } = options.operations
    const own = { instance: this.#instance, node_id: site.node, stream, durable }
    this.#store = new ClockStore(site, onReplaced)
    this.#ownership = new Ownership(site, this.#store, own, onReplaced)
    this.failed = new Promise((_, reject) => {
      this.#fail = reject
    })
    this.failed.catch(() => {
      // Avoid an unhandled rejection if the caller never awaits `failed`.
    })
  }

  /** Becomes the owner of the bucket with `acquire`, and serves it. If that fails, the agent is stopped. */
  async start(acquire: (ownership: Ownership) => Promise<void>): Promise<void> {
    const { connection } = this.#site
    watchConnection(this.#site, (error) => this.#fail(refused(error)))
    void connection.closed().then((error) => this.#fail(error ?? new Error('NATS connection closed')))
    try {
      const serving = acquire(this.#ownership).then(() => this.#serve())
      await whilePermitted(connection, Promise.race([serving, this.failed]))
    } catch (error) {
      await this.stop()
      throw isForbidden(error) ? refused(error) : error
    }
  }

  async #serve(): Promise<void> {
    const { node, bucket, logger, closing } = this.#site
    const store = this.#store
    const isSameBucket = await store.isSameBucket()
    const clock = await store.clock()
    await this.#source.ensure()
    for (const domain of this.#options.peerDomains) await this.#source.add(domain)
    const acknowledged = await this.#source.ensureConsumer()
    const parts = this.#make(clock)
    this.#parts = parts
    const { replica, requests, entries, operations, peers, foreign } = parts
    const last = await recover(this.#site, replica, { source: this.#source, acknowledged, isSameBucket })
    requests.start()
    await entries.start()
    const { missing, intact } = replica.resumed(last)
    if (missing.length > 0) logger.warn({ keys: missing.length }, 'keys have vanished while no agent was running')
    const comparison = new BucketComparison(this.#site, replica, entries)
    await comparison.check(missing, intact)
    await operations.start()
    this.#unwatch = await watchBucket(this.#site, this.#source.options, replica.table, comparison, (error) =>
      this.#fail(error),
    )
    if (closing.aborted) this.#unwatch()
    closing.throwIfAborted()
    this.#state = 'serving'
    peers.start()
    foreign.start()
    const { live: keys } = replica.table
    logger.info(
      { node, bucket, keys, clock: clock.time, route: this.#source.route },
      'the agent is ready and serving the bucket',
    )
  }

  /** The part of the status that is known before the agent serves. */
  identity(): Pick<AgentStatus, 'node' | 'bucket' | 'domain' | 'route' | 'uptimeMs' | 'breaks'> {
    const { node, bucket, domain, publisher } = this.#site
    return {
      node,
      bucket,
      ...(domain !== undefined && { domain }),
      route: this.#source.route,
      uptimeMs: Math.round(performance.now() - this.#beganMs),
      breaks: publisher.breaks,
    }
  }

  async status(): Promise<AgentStatus> {
    const { replica, clock, log, operations, peers } = this.#parts as Parts
    const trouble = this.trouble()
    return {
      ...this.identity(),
      ...(trouble !== undefined && { trouble }),
      ...(this.#options.batch && { isBatching: log.isBatching }),
      clock: clock.time,
      keys: replica.table.live,
      tombstones: replica.table.size - replica.table.live,
      ...(await this.#backlog()),
      operations: { ...operations.counts },
      kept: log.notPublished,
      overrides: this.#overrides,
      ...peers.status(),
    }
  }

  /** Returns the current backlog, or the last known one while NATS is not responding. */
  async #backlog(): Promise<Backlog> {
    if (this.trouble() !== undefined) return this.#lastBacklog
    this.#lastBacklog = await this.#source.backlog().catch(() => {
      // Safe to ignore: `watchBucket` sends the same requests, and reports persistent failures through `trouble()`.
      return this.#lastBacklog
    })
    return this.#lastBacklog
  }

  trouble(): string | undefined {
    return this.#site.health.trouble()
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#close()
    return this.#stopping
  }

  async #close(): Promise<void> {
    // Limit the wait in case the server is down. Unfinished work is resumed at the next start.
    if (this.#state === 'serving') await Promise.race([this.#finish(), delay(FINISH_MS_MAX, undefined, { ref: false })])
    this.#ownership.release()
    this.#closing.abort()
    this.#site.publisher.close()
    // Let the NATS client flush its last messages first: writing to a closing socket would crash the process.
    await setImmediate()
    await this.#site.connection.close()
  }

  async #finish(): Promise<void> {
    const { entries, operations, peers, foreign, requests } = this.#parts as Parts
    this.#unwatch()
    await Promise.all([peers.stop(), foreign.stop()])
    requests.stop()
    await Promise.all([entries.stop(), operations.stop()])
    if (this.#site.lease.state === 'revoked') return
    await this.#metas.stored()
    await this.#ownership.resign().catch((error) => {
      this.#site.logger.warn({ err: error }, 'another agent has taken over while this one was stopping')
    })
  }

  #make(clock: BlockClock): Parts {
    const site = this.#site
    const { fetchBatch, fetchWaitMs, reconcile, batch: wantsBatches = false } = this.#options
    const log = new NatsOperationLog(site, this.#source.options.subject)
    const bucket = new NatsBucket(site)
    const replica = new Replica({
      node: site.node,
      clock,
      bucket,
      log,
      metas: this.#metas,
      digest: digestOf,
      onOverride: (override) => this.#logOverride(override),
    })
    const eraser = new LogEraser(site, this.#source.options, replica.table, log)
    const operations = new OperationReader(site, {
      source: this.#source,
      take: (operation) => replica.operation(operation),
      stored: () => this.#metas.stored(),
      erase: (operation, seq) => eraser.erase(operation, seq),
      wasPurged: async (key) => (await bucket.next(key, 0))?.purges === true,
      fetchBatch,
      fetchWaitMs,
      onLost: (error) => this.#fail(error),
    })
    const own = { instance: this.#instance, beganMs: this.#beganMs }
    const onNameTaken = (): void => {
      this.#fail(new NatsKvError('NATS_KV_NODE_TAKEN', `another site is already using the node id ${site.node}`))
    }
    const onAgreement = (areAgreed: boolean): void => {
      log.areBatchesAgreed = areAgreed
    }
    const peers = new Peers(site, {
      source: this.#source,
      replica,
      reconcile,
      own,
      wantsBatches,
      onAgreement,
      onNameTaken,
    })
    return {
      clock,
      replica,
      log,
      operations,
      peers,
      foreign: new ForeignSites(site, { replica, log, reconcile, peers: () => peers.all() }),
      entries: new BucketReader(site, {
        take: (entry, reading) => replica.entry(entry, reading),
        isKnown: (key, revision) => replica.table.revisionOf(key) === revision,
        onLost: (error) => this.#fail(error),
      }),
      requests: new AgentRequests(site, this.#instance, replica, () => this.status()),
    }
  }

  #logOverride({ key, lost, won }: Override): void {
    this.#overrides += 1
    this.#site.logger.info({ key, lost, won }, 'a write was overridden by a concurrent write')
  }
}

/** The components of a running agent. */
interface Parts {
  readonly clock: BlockClock
  readonly replica: Replica
  readonly log: NatsOperationLog
  readonly entries: BucketReader
  readonly operations: OperationReader
  readonly peers: Peers
  readonly foreign: ForeignSites
  readonly requests: AgentRequests
}
