/** The agent's streams inherit the replicas and storage of the bucket, so that replication works whenever it does. */
import { JetStreamApiError, StorageType } from '@nats-io/jetstream'
import { orMissing } from './nats-errors.ts'
import type { Durability, Site } from './site.ts'

const DEFAULT: Durability = { num_replicas: 1, storage: StorageType.File }

/**
 * Creates a stream with the given durability, or adds replicas to an existing one. It never removes replicas, and NATS
 * cannot change the storage. If the server refuses, for example because of account limits, this logs a warning.
 */
export async function ensureStream(
  { manager, logger, durability }: Pick<Site, 'manager' | 'logger' | 'durability'>,
  stream: string,
  create: (durability: Durability) => Promise<unknown>,
): Promise<void> {
  const { num_replicas: replicas, storage } = durability
  const before = (await orMissing(manager.streams.info(stream)))?.config
  if (before?.storage === StorageType.Memory && storage === StorageType.File) {
    logger.warn({ stream }, 'this stream is kept in memory, and is lost when its servers stop')
  }
  try {
    if (before === undefined) await create(durability)
    else if (before.num_replicas < replicas) await manager.streams.update(stream, { num_replicas: replicas })
  } catch (error) {
    if (!(error instanceof JetStreamApiError)) throw error
    if (before === undefined) await create(DEFAULT)
    logger.warn({ err: error, stream, replicas, storage }, 'NATS refused the replicas or storage of the bucket')
  }
}
