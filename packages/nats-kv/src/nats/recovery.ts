/** Restores a replica from its stored stamps after a restart. Stamps that were not stored yet come from the log. */
import type { JsMsg } from '@nats-io/jetstream'
import { natsKvLimits } from '../limits.ts'
import type { Meta } from '../merge/ports.ts'
import { ANOTHER_BUCKET, type Past, type Replica } from '../merge/replica.ts'
import { KV_OPERATION, keyOf, metaBucket, REVISION, streamOf, subjectOf } from './names.ts'
import { decodeOperations, type ReceivedOperation } from './operation-codec.ts'
import type { OperationStream } from './operation-stream.ts'
import { replay } from './replay.ts'
import type { Site } from './site.ts'

export interface RecoveryOptions {
  readonly source: OperationStream
  /** The sequence number up to which all operations are acknowledged. */
  readonly acknowledged: number
  /** False if the bucket was recreated since the last start. */
  readonly isSameBucket: boolean
}

/** Restores the replica's stamps; call before reading the bucket's entries. Returns the bucket's last revision. */
export async function recover(site: Site, replica: Replica, options: RecoveryOptions): Promise<number> {
  const { state } = await site.manager.streams.info(streamOf(site.bucket))
  let past = await restoreStamps(site, replica, options.isSameBucket)
  if (!options.isSameBucket) {
    replica.resume(ANOTHER_BUCKET)
    return state.last_seq
  }
  for await (const { key, meta, rememberedMs } of unacknowledged(site, options)) {
    if (meta.revision === 0) {
      // An operation without a revision was published by a third-party program.
      replica.adopt(key, meta, rememberedMs)
      continue
    }
    past = later(past, { revision: meta.revision, rememberedMs })
    if (meta.revision <= state.last_seq) replica.recall(key, meta)
  }
  replica.resume(past)
  return state.last_seq
}

function later(past: Past, other: Past): Past {
  return other.revision > past.revision ? other : past
}

/** Returns the last known state of the bucket. */
async function restoreStamps(site: Site, replica: Replica, isSameBucket: boolean): Promise<Past> {
  const bucket = metaBucket(site.bucket)
  let past: Past = { revision: 0, rememberedMs: 0 }
  for await (const message of replay(site, { stream: streamOf(bucket), subject: subjectOf(bucket, '>') })) {
    if (message.headers?.get(KV_OPERATION)) continue
    const meta = parseMeta(message.string())
    const key = keyOf(bucket, message.subject)
    if (meta === undefined) {
      site.logger.warn({ key }, 'the stored timestamp of this key is invalid')
      continue
    }
    const named = message.headers?.get(REVISION) ?? ''
    if (named === '') {
      replica.adopt(key, meta, millisecondsOf(message))
      continue
    }
    const revision = isSameBucket ? Number(named) || 0 : 0
    replica.remember(key, { ...meta, revision })
    past = later(past, { revision, rememberedMs: millisecondsOf(message) })
  }
  return past
}

function parseMeta(text: string): Omit<Meta, 'revision'> | undefined {
  try {
    const { ts, node_id: node, deleted = false } = JSON.parse(text) as Readonly<Record<string, unknown>>
    const isValid =
      Number.isSafeInteger(ts) &&
      (ts as number) <= natsKvLimits.clockTicksMax &&
      typeof node === 'string' &&
      typeof deleted === 'boolean'
    return isValid ? { stamp: { ts: ts as number, node }, deleted } : undefined
  } catch {
    // Treat a parse error as an invalid stamp. The caller logs the key.
    return undefined
  }
}

/** Yields this site's unacknowledged operations, whose stamps may not have been stored yet. */
async function* unacknowledged(
  site: Site,
  { source, acknowledged }: RecoveryOptions,
): AsyncGenerator<{ readonly key: string; readonly meta: Meta; readonly rememberedMs: number }> {
  const { name: stream } = source.options
  for await (const message of replay(site, {
    stream,
    subject: source.subjectsOf(site.domain),
    from: acknowledged + 1,
  })) {
    for (const { bucket, operation, revision } of operationsOf(site, message)) {
      const { key, stamp, value } = operation
      if (bucket !== site.bucket || stamp.node !== site.node) continue
      const meta = { stamp, revision, deleted: value === undefined }
      yield { key, meta, rememberedMs: millisecondsOf(message) }
    }
  }
}

/** The operations in a message of the log; none if it is malformed. */
export function operationsOf({ limits }: Site, { data, headers }: JsMsg): readonly ReceivedOperation[] {
  try {
    return decodeOperations(data, (name) => headers?.get(name) ?? '', limits)
  } catch {
    // Skip the malformed message. `OperationReader` will report it.
    return []
  }
}

/** The time at which the server stored a message. */
export function millisecondsOf({ info }: Pick<JsMsg, 'info'>): number {
  return info.timestampNanos / 1_000_000
}
