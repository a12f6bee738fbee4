/** Reads and writes a NATS KV bucket. Stamped entries are written with compare-and-set. */
import {
  JetStreamApiCodes,
  JetStreamApiError,
  type JsMsg,
  type MsgRequest,
  type NextMsgRequest,
  PubHeaders,
  type StoredMsg,
} from '@nats-io/jetstream'
import type { MsgHdrs } from '@nats-io/transport-node'
import { NatsKvError } from '../errors.ts'
import type { Bucket, BucketEntry } from '../merge/ports.ts'
import { readAhead } from './consume-limits.ts'
import { EncodedHeaders } from './encoded-headers.ts'
import { Gate } from './gate.ts'
import { KV_OPERATION, keyOf, MARKER_REASON, ROLLUP, STAMP, streamOf, subjectOf } from './names.ts'
import { isForbidden } from './nats-errors.ts'
import { type Outgoing, type Stored, TOO_LARGE } from './publisher.ts'
import type { Site } from './site.ts'
import { formatStamp, parseStamp } from './stamp-text.ts'

/** The JetStream error codes of streams that are configured not to erase entries. */
const PURGE_REFUSED = 10110
const ROLLUP_REFUSED = 10111

export class NatsBucket implements Bucket {
  readonly #site: Site
  /** Limits concurrent reads: each response may be as large as the server allows. */
  readonly #reads: Gate
  readonly #resizes = new Gate(1)

  constructor(site: Site) {
    const { connection, limits } = site
    this.#site = site
    this.#reads = new Gate(
      readAhead(connection, { bytesMax: limits.readAheadBytes, messagesMax: limits.entriesConcurrentMax })(),
    )
  }

  async write(entry: Omit<BucketEntry, 'revision'>, expected: number): Promise<number | undefined> {
    const { bucket, retry } = this.#site
    const { key, value } = entry
    const message = { subject: subjectOf(bucket, key), payload: value, headers: entryHeaders(entry, expected) }
    try {
      // If the response is lost, the retry fails the revision check, and the replica then finds its own entry.
      const { seq } = await retry(
        'write an entry',
        () => this.#publish(message),
        () => true,
      )
      return seq
    } catch (error) {
      const code = error instanceof JetStreamApiError ? error.code : undefined
      if (isOutdated(code)) return undefined
      if (code === ROLLUP_REFUSED && entry.purges) {
        this.#reportKept(key, error)
        return await this.write({ ...entry, purges: false }, expected)
      }
      const isTooLarge = code === TOO_LARGE
      throw new NatsKvError(
        isTooLarge ? 'NATS_KV_TOO_LARGE' : 'NATS_KV_REFUSED',
        `the bucket rejected the key ${JSON.stringify(key)}`,
        { cause: error },
      )
    }
  }

  /** A bucket's limit counts headers too, so it is raised for a value that fits only without those of the agent. */
  async #publish(message: Outgoing & { readonly headers: EncodedHeaders }): Promise<Stored> {
    const { publisher, manager, bucket } = this.#site
    try {
      return await publisher.publish(message)
    } catch (error) {
      if (!(error instanceof JetStreamApiError) || error.code !== TOO_LARGE) throw error
      const leave = await this.#resizes.enter()
      const resize = (bytes: number) => manager.streams.update(streamOf(bucket), { max_msg_size: bytes })
      try {
        const { max_msg_size: limit } = (await manager.streams.info(streamOf(bucket))).config
        if ((message.payload?.length ?? 0) > limit) throw error
        try {
          await resize(limit + message.headers.encode().length)
          return await publisher.publish(message)
        } finally {
          await this.#site.retry('restore the limit of the bucket', () => resize(limit))
        }
      } finally {
        leave()
      }
    }
  }

  last(key: string): Promise<BucketEntry | undefined> {
    return this.#read({ last_by_subj: subjectOf(this.#site.bucket, key) })
  }

  next(key: string, after: number): Promise<BucketEntry | undefined> {
    const query = { seq: after + 1, next_by_subj: subjectOf(this.#site.bucket, key) } satisfies NextMsgRequest
    return this.#read(query)
  }

  async erase(key: string, through: number): Promise<void> {
    const { manager, bucket } = this.#site
    try {
      await manager.streams.purge(streamOf(bucket), { filter: subjectOf(bucket, key), seq: through + 1 })
    } catch (error) {
      const isRefused = isForbidden(error) || (error instanceof JetStreamApiError && error.code === PURGE_REFUSED)
      if (!isRefused) throw error
      this.#reportKept(key, error)
    }
  }

  #reportKept(key: string, error: unknown): void {
    this.#site.logger.warn(
      { err: error, key },
      'NATS refused a purge: earlier revisions of the key remain at this site',
    )
  }

  async #read(query: MsgRequest): Promise<BucketEntry | undefined> {
    const { manager, bucket, retry } = this.#site
    const leave = await this.#reads.enter()
    const read = retry('read an entry', () => manager.streams.getMessage(streamOf(bucket), query))
    const message = await read.finally(leave)
    return message === null ? undefined : entryOf(bucket, message, message.header, message.time.getTime())
  }
}

/** Whether an error code means that a compare-and-set write failed because the key's revision has changed. */
export function isOutdated(code: number | undefined): boolean {
  return code === JetStreamApiCodes.StreamWrongLastSequence || code === JetStreamApiCodes.StreamWrongLastSequenceUnknown
}

/** Reads an entry from a message of the bucket's stream. */
export function entryOf(
  bucket: string,
  { subject, seq, data }: Pick<StoredMsg | JsMsg, 'subject' | 'seq' | 'data'>,
  header: MsgHdrs | undefined,
  writtenMs: number,
): BucketEntry {
  const stamp = header?.get(STAMP)
  return {
    key: keyOf(bucket, subject),
    revision: seq,
    value: header?.get(KV_OPERATION) || header?.get(MARKER_REASON) ? undefined : data,
    purges: header?.get(ROLLUP) === 'sub',
    stamp: stamp ? parseStamp(stamp) : undefined,
    writtenMs,
  }
}

function entryHeaders(
  { stamp, value, purges }: Pick<BucketEntry, 'stamp' | 'value' | 'purges'>,
  expected: number,
): EncodedHeaders {
  const removal = purges ? 'PURGE' : 'DEL'
  return new EncodedHeaders({
    [STAMP]: stamp && formatStamp(stamp),
    [KV_OPERATION]: value === undefined ? removal : undefined,
    [ROLLUP]: purges ? 'sub' : undefined,
    [PubHeaders.ExpectedLastSubjectSequenceHdr]: expected,
  })
}
