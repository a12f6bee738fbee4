/** Writes to a bucket as an ordinary client. Size errors state the limit that was exceeded. */
import { JetStreamApiError } from '@nats-io/jetstream'
import type { Bucket, KV } from '@nats-io/kv'
import { InvalidArgumentError, type NatsConnection } from '@nats-io/transport-node'
import { NatsKvError } from '../errors.ts'
import { TOO_LARGE } from '../nats/publisher.ts'

/** A put or delete of one key. */
export interface BucketWrite {
  /** The key in the bucket. */
  readonly key: string
  /** Null to delete the key. */
  readonly value: string | Uint8Array | null
}

/** Writes a value and returns its revision; `null` deletes the key. Throws `NATS_KV_TOO_LARGE`, `NATS_KV_REFUSED`. */
export async function write(bucket: KV, { key, value }: BucketWrite): Promise<number | undefined> {
  try {
    if (value !== null) return await bucket.put(key, value)
    await bucket.delete(key)
    return undefined
  } catch (error) {
    const named = `the value of ${JSON.stringify(key)}`
    const bytes = value === null ? 0 : Buffer.byteLength(value)
    if (error instanceof InvalidArgumentError && error.message.includes('max_payload')) {
      const limit = connectionOf(bucket).info?.max_payload
      throw new NatsKvError('NATS_KV_TOO_LARGE', `${named} is ${bytes} bytes, but the server limit is ${limit}`, {
        cause: error,
      })
    }
    if (!(error instanceof JetStreamApiError)) throw error
    if (error.code !== TOO_LARGE) {
      throw new NatsKvError('NATS_KV_REFUSED', `the bucket rejected ${named}: ${error.message}`, { cause: error })
    }
    const { maxValueSize: limit } = await bucket.status()
    throw new NatsKvError('NATS_KV_TOO_LARGE', `${named} is ${bytes} bytes, but the bucket limit is ${limit}`, {
      cause: error,
    })
  }
}

/** Returns a bucket's connection, which the NATS client's types do not expose. */
export function connectionOf(bucket: KV): NatsConnection {
  return ((bucket as Bucket).js as unknown as { readonly nc: NatsConnection }).nc
}
