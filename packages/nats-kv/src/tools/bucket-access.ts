/** Reads and writes a bucket as an ordinary NATS client would. */
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { JetStreamApiCodes, JetStreamApiError } from '@nats-io/jetstream'
import { type Bucket, type KV, Kvm, type KvWatchEntry } from '@nats-io/kv'
import type { NatsConnection } from '@nats-io/transport-node'
import { NatsKvError } from '../errors.ts'
import { natsKvLimits } from '../limits.ts'
import { readAhead } from '../nats/consume-limits.ts'
import { Follower } from '../nats/follower.ts'
import { Gate } from '../nats/gate.ts'
import { unreachable } from '../nats/open-site.ts'
import { type BucketWrite, connectionOf, write } from './write.ts'

const WRITES_AT_ONCE = 256
const MESSAGES_AHEAD = 256

/** Opens an existing bucket. Throws `NATS_KV_BUCKET_MISSING` or `NATS_KV_UNREACHABLE`. */
export async function openBucket(connection: NatsConnection, name: string): Promise<KV> {
  const bucket = await new Kvm(connection).open(name, { bindOnly: true })
  await bucket.status().catch((cause) => {
    throw accessError(cause, name)
  })
  return bucket
}

/**
 * Yields the last entry of each key, including deletions, and then every new write. Throws `NATS_KV_UNREACHABLE` if no
 * server responds, and `NATS_KV_BUCKET_MISSING` or `NATS_KV_BUCKET_REMADE` if the bucket was deleted or recreated.
 */
export async function* watchEntries(bucket: KV): AsyncGenerator<KvWatchEntry> {
  for await (const entry of read(bucket)) if (entry !== undefined) yield entry
}

/** Yields the last entry of each key, including deletions. Throws the same errors as `watchEntries`. */
export async function* entriesOf(bucket: KV): AsyncGenerator<KvWatchEntry> {
  for await (const entry of read(bucket)) {
    if (entry !== undefined) yield entry
    if (entry === undefined || entry.delta === 0) return
  }
}

/** Replaces the NATS client's `watch`, which loses messages on disconnect and does not detect bucket deletion. */
async function* read(kv: KV): AsyncGenerator<KvWatchEntry | undefined> {
  const bucket = kv as Bucket
  const { js: client, jsm: manager, stream } = bucket
  const subject = bucket.fullKeyName('>')
  const limits = { bytesMax: natsKvLimits.readAheadBytes, messagesMax: MESSAGES_AHEAD }
  const ahead = readAhead(connectionOf(bucket), limits)
  const follower = new Follower({ client, manager, stream, subject, readAhead: ahead })
  let isUpdate = false
  try {
    for await (const message of follower.read()) {
      yield message && bucket.jmToWatchEntry(message, isUpdate)
      isUpdate ||= (message?.info.pending ?? 0) === 0
    }
  } catch (error) {
    throw accessError(error, bucket.bucket)
  }
  throw unreachable('the connection was lost while watching the bucket')
}

function accessError(error: unknown, name: string): NatsKvError {
  if (error instanceof NatsKvError) return error
  if (error instanceof JetStreamApiError && error.code === JetStreamApiCodes.StreamNotFound) {
    return new NatsKvError('NATS_KV_BUCKET_MISSING', `the bucket ${name} does not exist`, { cause: error })
  }
  return unreachable(error)
}

/** Writes concurrently, preserving the order per key. Returns the number of writes, or throws the first error. */
export async function writeAll(bucket: KV, writes: AsyncIterable<BucketWrite>): Promise<number> {
  const mutex = new KeyedMutex()
  const gate = new Gate(WRITES_AT_ONCE)
  const failures: unknown[] = []
  let count = 0
  for await (const each of writes) {
    const leave = await gate.enter()
    if (failures.length > 0) {
      leave()
      break
    }
    count += 1
    mutex
      .run(each.key, () => write(bucket, each))
      .then(leave, (error) => {
        failures.push(error)
        leave()
      })
  }
  // Acquire every semaphore permit to wait until all writes have finished.
  for (let i = 0; i < WRITES_AT_ONCE; i += 1) await gate.enter()
  if (failures.length > 0) throw failures[0]
  return count
}
