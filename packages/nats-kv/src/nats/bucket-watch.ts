/**
 * Polls for two fatal conditions: the bucket was recreated, which invalidates the known revisions, or the operation
 * stream or its consumer was deleted, which stops operations from arriving.
 */
import { NatsKvError } from '../errors.ts'
import { streamOf } from './names.ts'
import { orMissing } from './nats-errors.ts'
import type { OperationStreamOptions } from './operation-stream.ts'
import { identityOf, isSameStream, type StreamIdentity } from './same-stream.ts'
import type { Site } from './site.ts'

const CHECK_MS = 2_000

/** Starts polling. Returns a function that stops it. */
export async function watchBucket(
  { manager, bucket, health }: Site,
  { name, durable }: OperationStreamOptions,
  onLost: (error: NatsKvError) => void,
): Promise<() => void> {
  let before: StreamIdentity | undefined
  const check = async (): Promise<void> => {
    const info = await orMissing(manager.streams.info(streamOf(bucket)))
    const now = info && identityOf(info)
    if (now !== undefined && isSameStream(before ?? now, now)) before = now
    else onLost(new NatsKvError('NATS_KV_BUCKET_REMADE', `the bucket ${bucket} was recreated or has lost writes`))
    // The consumer lookup also detects a missing stream.
    if ((await orMissing(manager.consumers.info(name, durable))) !== undefined) return
    onLost(new NatsKvError('NATS_KV_STREAM_GONE', `the stream ${name} or its consumer ${durable} was deleted`))
  }
  await check()
  const timer = setInterval(() => {
    check().then(
      () => health.succeeded(check),
      (error) => health.failed(check, error),
    )
  }, CHECK_MS)
  return () => clearInterval(timer)
}
