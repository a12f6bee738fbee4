/** Connects to the NATS server of a site and creates the buckets that an agent needs. */
import { jetstream, jetstreamManager, StorageType, type StreamInfo } from '@nats-io/jetstream'
import { Kvm } from '@nats-io/kv'
import { connect, type NatsConnection, type NodeConnectionOptions } from '@nats-io/transport-node'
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
/** The history size on servers before 2.10, where deleting old revisions makes writes up to 100 times slower. */
const HISTORY_OLD = 1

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
    const manager = await jetstreamManager(connection)
    const { domain } = await manager.getAccountInfo()
    const kvm = new Kvm(connection)
    const { streamInfo } = await (
      await kvm.create(bucket, { history: isRecent(connection) ? HISTORY : HISTORY_OLD })
    ).status()
    checkBucket(bucket, streamInfo)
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

/** Returns whether the server is 2.10 or later, and so supports subject transforms on stream sources. */
export function isRecent({ info }: NatsConnection): boolean {
  const [major = 0, minor = 0] = (info?.version ?? '').split('.').map(Number)
  return major > 2 || (major === 2 && minor >= 10)
}

function checkBucket(bucket: string, { config }: StreamInfo): void {
  // Also reject per-entry TTLs (`allow_msg_ttl`), which newer servers support.
  if (config.max_age > 0 || config.allow_msg_ttl) {
    throw new NatsKvError('NATS_KV_BUCKET_EXPIRES', `the bucket ${bucket} has TTLs enabled, which is not supported`)
  }
  if (config.mirror !== undefined || (config.sources ?? []).length > 0) {
    throw new NatsKvError('NATS_KV_BUCKET_COPIED', `the bucket ${bucket} must not mirror or source another stream`)
  }
}
