/** Reads and writes a NATS KV bucket. Stamped entries are written with compare-and-set. */
import { JetStreamApiCodes, JetStreamApiError, type JsMsg, PubHeaders, type StoredMsg } from '@nats-io/jetstream'
import { headers, type MsgHdrs } from '@nats-io/transport-node'
import { NatsKvError } from '../errors.ts'
import type { Bucket, BucketEntry } from '../merge/ports.ts'
import { readAhead } from './consume-limits.ts'
import { Gate } from './gate.ts'
import { KV_OPERATION, keyOf, STAMP, streamOf, subjectOf } from './names.ts'
import { TOO_LARGE } from './publisher.ts'
import type { Site } from './site.ts'
import { formatStamp, parseStamp } from './stamp-text.ts'

export class NatsBucket implements Bucket {
  readonly #site: Site
  /** Limits concurrent reads: each response may be as large as the server allows. */
  readonly #reads: Gate

  constructor(site: Site) {
    const { connection, limits } = site
    this.#site = site
    this.#reads = new Gate(
      readAhead(connection, { bytesMax: limits.readAheadBytes, messagesMax: limits.entriesConcurrentMax })(),
    )
  }

  async write({ key, value, stamp }: Omit<BucketEntry, 'revision'>, expected: number): Promise<number | undefined> {
    const { publisher, bucket, retry } = this.#site
    const headers = entryHeaders(stamp, value)
    headers.set(PubHeaders.ExpectedLastSubjectSequenceHdr, `${expected}`)
    const message = { subject: subjectOf(bucket, key), payload: value, headers }
    try {
      // If the response is lost, the retry fails the revision check, and the replica then finds its own entry.
      const { seq } = await retry(
        'write an entry',
        () => publisher.publish(message),
        () => true,
      )
      return seq
    } catch (error) {
      const code = error instanceof JetStreamApiError ? error.code : undefined
      if (isOutdated(code)) return undefined
      const isTooLarge = code === TOO_LARGE
      throw new NatsKvError(
        isTooLarge ? 'NATS_KV_TOO_LARGE' : 'NATS_KV_REFUSED',
        `the bucket rejected the key ${JSON.stringify(key)}`,
        { cause: error },
      )
    }
  }

  /** Deletes a key without a stamp, as a user would. */
  async remove(key: string): Promise<void> {
    const { publisher, bucket, retry } = this.#site
    const message = { subject: subjectOf(bucket, key), payload: undefined, headers: entryHeaders(undefined, undefined) }
    await retry('delete a key', () => publisher.publish(message))
  }

  async last(key: string): Promise<BucketEntry | undefined> {
    const { manager, bucket, retry } = this.#site
    const query = { last_by_subj: subjectOf(bucket, key) }
    const leave = await this.#reads.enter()
    const read = retry('read an entry', () => manager.streams.getMessage(streamOf(bucket), query))
    const message = await read.finally(leave)
    return message === null ? undefined : entryOf(bucket, message, message.header)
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
): BucketEntry {
  const stamp = header?.get(STAMP)
  return {
    key: keyOf(bucket, subject),
    revision: seq,
    // NATS sets this header on deletions and purges.
    value: header?.get(KV_OPERATION) ? undefined : data,
    stamp: stamp ? parseStamp(stamp) : undefined,
  }
}

function entryHeaders(stamp: BucketEntry['stamp'], value: Uint8Array | undefined): MsgHdrs {
  const header = headers()
  if (stamp !== undefined) header.set(STAMP, formatStamp(stamp))
  if (value === undefined) header.set(KV_OPERATION, 'DEL')
  return header
}
