/**
 * A site's operation stream stores local operations and sources those of other sites, so that none is missed while a
 * link is down. Sourced operations use a different subject, so that other sites do not source them again.
 *
 * Without JetStream domains, sites store only the operations that arrive live, and find the rest by comparing buckets.
 */
import {
  AckPolicy,
  type ConsumerConfig,
  DeliverPolicy,
  type JetStreamApiError,
  RetentionPolicy,
  StorageType,
  type StreamConfig,
  type StreamInfo,
  type StreamSource,
} from '@nats-io/jetstream'
import { millis, nanos } from '@nats-io/transport-node'
import { NatsKvError } from '../errors.ts'
import { formerSubjects } from '../migrations/site-subjects.ts'
import { ensureStream } from './durability.ts'
import { orMissing } from './nats-errors.ts'
import type { Durability, Site } from './site.ts'

const DAY_MS = 86_400_000
/** Unacknowledged operations are delivered again after this time. */
const ACK_WAIT_MS = 5_000
/** A stream source is considered silent after this long without a heartbeat. It normally sends one every second. */
const SILENCE_MS = 1_500
const FETCH_MS_MIN = 2_000

/** The JetStream stream and consumer through which an agent receives operations. */
export interface OperationStreamOptions {
  /** The name of the stream. */
  readonly name: string
  /** The subject on which agents and third-party programs publish operations. */
  readonly subject: string
  /** The name of the durable consumer that tracks the agent's read position. */
  readonly durable: string
}

/** Counts of operations that have not been applied at this site yet. A batch counts as one. */
export interface Backlog {
  /** The number of operations stored at this site but not read yet. */
  readonly pending: number
  /** The number of operations being applied. */
  readonly ackPending: number
  /** The number of operations not yet fetched from other sites. */
  readonly lag: number
  /** Whether all other sites are reachable. */
  readonly isFetching: boolean
}

export const NO_BACKLOG: Backlog = { pending: 0, ackPending: 0, lag: 0, isFetching: false }

/** How operations travel between sites: fetched under another subject, or only over live links. */
export type Route = 'renamed' | 'live-only'

export class OperationStream {
  readonly options: OperationStreamOptions
  readonly route: Route
  readonly #site: Site
  #found: Partial<StreamConfig> = {}
  #domains: ReadonlySet<string> = new Set()
  /** When the sources were last reconfigured to trigger a fetch. */
  #fetchedMs = Number.NEGATIVE_INFINITY

  constructor(site: Site, options: OperationStreamOptions) {
    this.#site = site
    this.options = options
    this.route = site.domain === undefined ? 'live-only' : 'renamed'
  }

  /** The domains of the sites that the stream fetches from. */
  get domains(): ReadonlySet<string> {
    return this.#domains
  }

  /** The subjects of the operations that a site has published itself. */
  subjectsOf(domain: string | undefined): string[] {
    return [this.options.subject, ...formerSubjects(this.#found, this.options.subject, domain)]
  }

  /** Creates or updates the stream. */
  async ensure(): Promise<void> {
    const { streams } = this.#site.manager
    const { name } = this.options
    const before = await orMissing(streams.info(name))
    if (before !== undefined) {
      this.#found = before.config
      this.#domains = domainsOf(before)
      await streams.update(name, { ...before.config, ...this.#changes(before) })
    }
    await ensureStream(this.#site, name, (durability) => streams.add(this.#config(durability)))
  }

  /** Adds a domain's stream as a source. Returns false if it already is one or cannot be sourced. */
  async add(domain: string): Promise<boolean> {
    if (this.route === 'live-only' || domain === this.#site.domain || this.#domains.has(domain)) return false
    this.#domains = new Set([...this.#domains, domain])
    this.#fetchedMs = performance.now()
    await this.#update(() => this.#sources())
    return true
  }

  /**
   * Reconfigures the sources to make the server fetch immediately, instead of up to a minute after a link recovers.
   * Rate-limited, because doing this twice in a row would fetch known operations again.
   */
  async fetchNow(): Promise<void> {
    const silent = await this.silent()
    if (silent.size === 0 || performance.now() - this.#fetchedMs < FETCH_MS_MIN) return
    this.#fetchedMs = performance.now()
    await this.#update(() => [])
    await this.#update(() => this.#sources())
  }

  /**
   * Ensures that the consumer exists. Returns the sequence number up to which all operations are acknowledged.
   *
   * If the previous agent left operations unacknowledged, the consumer is recreated at the first of them, because the
   * server would otherwise redeliver them only after a timeout.
   */
  async ensureConsumer(): Promise<number> {
    const { manager, bucket } = this.#site
    const { name, durable } = this.options
    const before = await orMissing(manager.consumers.info(name, durable))
    if (before === undefined) {
      await this.#addConsumer({ deliver_policy: DeliverPolicy.All })
      return 0
    }
    const { description = descriptionOf(bucket), deliver_subject: pushed } = before.config
    if (description !== descriptionOf(bucket) || pushed !== undefined) {
      const message = `the consumer ${durable} of stream ${name} is already used for another purpose: ${description}`
      throw new NatsKvError('NATS_KV_STREAM', message)
    }
    const floor = before.ack_floor.stream_seq
    // A consumer created by another program may have a subject filter that hides other sites' operations.
    const { filter_subject: filter, filter_subjects: filters = [] } = before.config
    const isFiltered = (filter ?? '') !== '' || filters.length > 0
    if (before.num_ack_pending > 0 || isFiltered) {
      await manager.consumers.delete(name, durable)
      await this.#addConsumer({ deliver_policy: DeliverPolicy.StartSequence, opt_start_seq: floor + 1 })
    }
    return floor
  }

  async #addConsumer(start: Pick<ConsumerConfig, 'deliver_policy' | 'opt_start_seq'>): Promise<void> {
    const { manager, bucket, limits } = this.#site
    await manager.consumers.add(this.options.name, {
      durable_name: this.options.durable,
      description: descriptionOf(bucket),
      ack_policy: AckPolicy.Explicit,
      ack_wait: nanos(ACK_WAIT_MS),
      max_ack_pending: limits.ackPendingMax,
      ...start,
    })
  }

  async backlog(): Promise<Backlog> {
    const { manager } = this.#site
    const { name, durable } = this.options
    const [consumer, stream] = await Promise.all([manager.consumers.info(name, durable), manager.streams.info(name)])
    const sources = (stream.sources ?? []).filter((source) => isOwn(source, name))
    return {
      pending: consumer.num_pending,
      ackPending: consumer.num_ack_pending,
      lag: sources.reduce((sum, { lag }) => sum + lag, 0),
      // The lag of a source is unknown until the server has reached it.
      isFetching: sources.every(({ active }) => active >= 0),
    }
  }

  /** Returns the domains whose source streams have not sent a heartbeat recently. */
  async silent(): Promise<ReadonlySet<string>> {
    const { sources = [] } = await this.#site.manager.streams.info(this.options.name)
    const heard = new Set(sources.filter(({ active }) => active >= 0 && millis(active) <= SILENCE_MS).map(domainOf))
    // A missing source also counts as silent. Another agent on this stream may have removed it in `fetchNow`.
    return new Set([...this.#domains].filter((domain) => !heard.has(domain)))
  }

  #changes({ config }: StreamInfo): Partial<StreamConfig> {
    const subjects = [...new Set([...(config.subjects ?? []), this.options.subject])]
    return { subjects, sources: [...foreignSources(config), ...this.#sources()] }
  }

  async #update(sources: () => StreamSource[]): Promise<void> {
    const { manager, retry } = this.#site
    const { name } = this.options
    await retry(
      'configure the operation stream',
      async () => {
        const before = await manager.streams.info(name)
        // Keep the stream's existing domains: agents of other buckets may share the stream and know other sites.
        this.#domains = new Set([...this.#domains, ...domainsOf(before)])
        await manager.streams.update(name, {
          ...before.config,
          sources: [...foreignSources(before.config), ...sources()],
        })
      },
      isPermanent,
    )
  }

  #config({ num_replicas, storage }: Durability): Partial<StreamConfig> & { readonly name: string } {
    const { logDays, memoryLogBytesMax } = this.#site.limits
    return {
      name: this.options.name,
      description: 'Operations of this site and of the sites that it fetches from',
      subjects: [this.options.subject],
      retention: RetentionPolicy.Limits,
      num_replicas,
      storage,
      max_age: nanos(logDays * DAY_MS),
      ...(storage === StorageType.Memory && { max_bytes: memoryLogBytesMax }),
      sources: this.#sources(),
    }
  }

  #sources(): StreamSource[] {
    const { name, subject } = this.options
    return [...this.#domains].map((domain) => ({
      name,
      external: { api: `$JS.${domain}.API` },
      subject_transforms: this.subjectsOf(domain).map((src) => ({ src, dest: `${subject}.from.${domain}` })),
    }))
  }
}

function isPermanent({ status }: JetStreamApiError): boolean {
  return status < 500
}

/** Returns the description that marks a consumer as belonging to a bucket's agent. */
function descriptionOf(bucket: string): string {
  return `Joinery agent of the bucket ${bucket}`
}

/** Returns the domains of a stream's agent-managed sources. */
function domainsOf({ config }: StreamInfo): ReadonlySet<string> {
  const own = (config.sources ?? []).filter((source) => isOwn(source, config.name))
  return new Set(own.map(domainOf).filter((domain) => domain !== undefined))
}

/** The sources that an operator has added to the stream. The agent preserves them when it updates the stream. */
function foreignSources({ name, sources = [] }: StreamConfig): StreamSource[] {
  return sources.filter((source) => !isOwn(source, name))
}

/** Returns whether a source is agent-managed, that is, a stream of the same name in another domain. */
function isOwn(source: Pick<StreamSource, 'name'>, stream: string): boolean {
  return source.name === stream && domainOf(source) !== undefined
}

/** Returns the domain of a source's config or state. The client's types omit `external` from the state. */
function domainOf(source: object): string | undefined {
  const { external } = source as Pick<StreamSource, 'external'>
  return /^\$JS\.(.+)\.API$/.exec(external?.api ?? '')?.[1]
}
