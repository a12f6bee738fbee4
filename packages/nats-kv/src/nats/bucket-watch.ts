/**
 * Polls the bucket's state for its comparison with the table, and for fatal conditions: the bucket was recreated or got
 * unsupported settings, or the operation stream or its consumer was deleted.
 */

import { NatsKvError } from '../errors.ts'
import type { KeyTable } from '../merge/key-table.ts'
import type { BucketComparison } from './bucket-comparison.ts'
import { streamOf } from './names.ts'
import { orMissing } from './nats-errors.ts'
import { checkBucket } from './open-site.ts'
import type { OperationStreamOptions } from './operation-stream.ts'
import { identityOf, isSameStream, type StreamIdentity } from './same-stream.ts'
import type { Site } from './site.ts'

const CHECK_MS = 2_000

/** Starts polling. Returns a function that stops it. */
export async function watchBucket(
  { manager, bucket, health }: Site,
  { name, durable }: OperationStreamOptions,
  table: KeyTable,
  comparison: BucketComparison,
  onLost: (error: unknown) => void,
): Promise<() => void> {
  let before: StreamIdentity | undefined
  const check = async (): Promise<void> => {
    const { stored } = table
    const info = await orMissing(manager.streams.info(streamOf(bucket)))
    if (info === undefined || !isSameStream(before ?? identityOf(info), identityOf(info))) {
      throw new NatsKvError('NATS_KV_BUCKET_REMADE', `the bucket ${bucket} was recreated or has lost writes`)
    }
    before = identityOf(info)
    checkBucket(bucket, info)
    comparison.compare(info.state, stored).catch(onLost)
    // The consumer lookup also detects a missing stream.
    if ((await orMissing(manager.consumers.info(name, durable))) !== undefined) return
    throw new NatsKvError('NATS_KV_STREAM_GONE', `the stream ${name} or its consumer ${durable} was deleted`)
  }
  await check()
  const timer = setInterval(() => {
    check().then(
      () => health.succeeded(check),
      (error) => {
        if (error instanceof NatsKvError) onLost(error)
        comparison.failed()
        health.failed(check, error)
      },
    )
  }, CHECK_MS)
  return () => clearInterval(timer)
}
