/** Connects to the NATS server of a site and creates the buckets that an agent needs. */
import { DiscardPolicy, jetstream, jetstreamManager, StorageType, type StreamInfo } from '@nats-io/jetstream'
import { Kvm } from '@nats-io/kv'
import { connect, type NodeConnectionOptions } from '@nats-io/transport-node'
import { NatsKvError } from '../errors.ts'
import { ensureStream } from './durability.ts'
import { Health } from './health.ts'
import { Lease } from './lease.ts'
import { clockBucket, metaBucket, streamOf } from './names.ts'
import { isForbidden } from './nats-errors.ts'
import { whilePermitted } from './permissions.ts'
import { Publisher } from './publisher.ts'
import { retryUntilClosed } from './retry.ts'
import type { Durability, Site } from './site.ts'

/** The number of revisions per key that a newly created bucket keeps. */
const HISTORY = 5
const VERSION_MIN = '2.11'

/** Reconnect quickly and indefinitely. */
const reconnecting = {
  noAsyncTraces: true,
  maxReconnectAttempts: -1,
  reconnectTimeWait: 250,
  // A broken network is detected after two pings without a response.
  pingInterval: 5_000,
  // Keep retrying on auth errors: rotated credentials may reach the server and the agent at different times.
  ignoreAuthErrorAbort: true,
}

export interface OpenSiteOptions extends Pick<Site, 'bucket' | 'node' | 'limits' | 'logger' | 'closing'> {
  readonly connection: NodeConnectionOptions
}

export async function openSite({ connection: options, ...given }: OpenSiteOptions): Promise<Site> {
  const { bucket, logger, closing } = given
  const connection = await connected({ ...reconnecting, ...options })
  const health = new Health()
  try {
    return await whilePermitted(connection, setUp())
  } catch (error) {
    await connection.close()
    throw refused(error)
  }

  async function setUp(): Promise<Site> {
    const { version = '', max_payload: payloadMax = 0 } = connection.info ?? {}
    if (version.localeCompare(VERSION_MIN, 'en', { numeric: true }) < 0) {
      throw new NatsKvError('NATS_KV_SERVER_OLD', `the agent needs NATS ${VERSION_MIN} or later, not ${version}`)
    }
    const manager = await jetstreamManager(connection)
    const { domain } = await manager.getAccountInfo()
    const kvm = new Kvm(connection)
    const maxValueSize = payloadMax - given.limits.envelopeBytes
    const { streamInfo } = await (await kvm.create(bucket, { history: HISTORY, maxValueSize })).status()
    checkBucket(bucket, streamInfo)
    const { max_msg_size: limit } = streamInfo.config
    if (limit <= 0 || limit > maxValueSize) {
      await manager.streams.update(streamOf(bucket), { max_msg_size: maxValueSize })
      logger.info({ bucket, maxValueSize }, 'the bucket now refuses values that are too large to replicate')
    }
    const durability = { num_replicas: streamInfo.config.num_replicas, storage: streamInfo.config.storage }
    const ensureBucket = (name: string, wanted: Durability): Promise<void> =>
      ensureStream({ manager, logger, durability: wanted }, streamOf(name), ({ num_replicas: replicas, storage }) =>
        kvm.create(name, { history: 1, replicas, storage }),
      )
    await ensureBucket(metaBucket(bucket), durability)
    // The clock must outlast a bucket in memory. Otherwise new writes would lose to the old ones of other sites.
    await ensureBucket(clockBucket(bucket), { ...durability, storage: StorageType.File })
    const retry = retryUntilClosed(logger, closing, health)
    const lease = new Lease()
    const publisher = new Publisher(connection, lease, domain)
    const stream = jetstream(connection)
    return { ...given, connection, stream, manager, publisher, domain, durability, retry, health, lease }
  }
}

export async function connected(options: NodeConnectionOptions): ReturnType<typeof connect> {
  try {
    return await connect(options)
  } catch (error) {
    throw unreachable(error)
  }
}

/** Converts an error of the NATS client to a `NatsKvError`. */
export function refused(error: unknown): NatsKvError {
  if (error instanceof NatsKvError) return error
  return isForbidden(error) ? new NatsKvError('NATS_KV_FORBIDDEN', error.message, { cause: error }) : unreachable(error)
}

export function unreachable(cause: unknown): NatsKvError {
  const why = cause instanceof Error ? cause.message : `${cause}`
  return new NatsKvError('NATS_KV_UNREACHABLE', `NATS is unavailable: ${why}`, { cause })
}

/** Throws if the bucket's settings rule out replication. */
export function checkBucket(bucket: string, { config }: StreamInfo): void {
  const evicts = config.discard === DiscardPolicy.Old && (config.max_msgs > 0 || config.max_bytes > 0)
  if (config.max_age > 0 || config.allow_msg_ttl || evicts) {
    const setting = evicts ? 'a limit that discards old entries' : 'TTLs enabled'
    throw new NatsKvError('NATS_KV_BUCKET_EXPIRES', `the bucket ${bucket} has ${setting}, which is not supported`)
  }
  if (config.mirror !== undefined || (config.sources ?? []).length > 0) {
    throw new NatsKvError('NATS_KV_BUCKET_COPIED', `the bucket ${bucket} must not mirror or source another stream`)
  }
}
