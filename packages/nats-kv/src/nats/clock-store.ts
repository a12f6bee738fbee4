/**
 * Stores a bucket's clock and current agent in a separate bucket. All writes use compare-and-set, so an agent that has
 * been replaced finds out no later than its next clock reservation.
 */
import { JetStreamApiError, type JetStreamManager, PubHeaders } from '@nats-io/jetstream'
import { NatsKvError } from '../errors.ts'
import { BlockClock } from '../merge/block-clock.ts'
import { EncodedHeaders } from './encoded-headers.ts'
import { clockBucket, streamOf, subjectOf } from './names.ts'
import { isOutdated } from './nats-bucket.ts'
import { orMissing } from './nats-errors.ts'
import type { Site } from './site.ts'

const CLOCK = 'clock'
const OWNER = 'owner'
const CREATED = 'created'

/** The agent that replicates the bucket at this site. */
export interface Owner {
  /** A random id, regenerated each time the agent starts. */
  readonly instance: string
  readonly node_id: string
  /** The stream and durable consumer from which the agent reads operations. */
  readonly stream: string
  readonly durable: string
  /** How long the agent may go on writing after this record has changed. Absent if it has no lease. */
  readonly lease_ms?: number
}

/** Reads the bucket's owner record. Returns undefined if no agent has ever run for the bucket. */
export async function readOwner(manager: JetStreamManager, bucket: string): Promise<Owner | undefined> {
  const name = clockBucket(bucket)
  const query = { last_by_subj: subjectOf(name, OWNER) }
  return (await orMissing(manager.streams.getMessage(streamOf(name), query)))?.json()
}

export class ClockStore {
  readonly #site: Site
  readonly #revisions = new Map<string, number>()
  /** The stored owner record of this agent. */
  #own = ''
  readonly #onReplaced: (error: NatsKvError) => void

  /** @param onReplaced called when another agent has taken over, so this agent must stop. */
  constructor(site: Site, onReplaced: (error: NatsKvError) => void) {
    this.#site = site
    this.#onReplaced = onReplaced
  }

  /** Loads the Lamport clock, which resumes after the last reserved block of times. */
  async clock(): Promise<BlockClock> {
    const stored = await this.#read(CLOCK)
    const reserved = Number(stored ?? 0)
    if (!Number.isSafeInteger(reserved)) {
      throw new NatsKvError('NATS_KV_STREAM', `expected an integer as the stored clock, got ${JSON.stringify(stored)}`)
    }
    const reserve = (end: number): Promise<void> => this.#write(CLOCK, `${end}`)
    return new BlockClock({ reserved, reserve, size: this.#site.limits.clockBlockTicks })
  }

  async owner(): Promise<Owner | undefined> {
    const stored = await this.#read(OWNER)
    return stored ? JSON.parse(stored) : undefined
  }

  /** Replaces the owner record that was read or written last. Throws if it has changed since. */
  async setOwner(own: Owner): Promise<void> {
    this.#own = JSON.stringify(own)
    await this.#write(OWNER, this.#own)
  }

  /** False if the bucket was recreated since the last start, which restarts its revisions at 1. */
  async isSameBucket(): Promise<boolean> {
    const { manager, bucket } = this.#site
    const { created } = await manager.streams.info(streamOf(bucket))
    const before = await this.#read(CREATED)
    if (before !== created) await this.#write(CREATED, created)
    return before === undefined || before === created
  }

  async #read(key: string): Promise<string | undefined> {
    const { manager, retry, bucket } = this.#site
    const name = clockBucket(bucket)
    const query = { last_by_subj: subjectOf(name, key) }
    const message = await retry('read the clock', () => manager.streams.getMessage(streamOf(name), query))
    this.#revisions.set(key, message?.seq ?? 0)
    return message?.string()
  }

  async #write(key: string, value: string): Promise<void> {
    const { publisher, retry, bucket } = this.#site
    const headers = new EncodedHeaders({ [PubHeaders.ExpectedLastSubjectSequenceHdr]: this.#revisions.get(key) ?? 0 })
    const subject = subjectOf(clockBucket(bucket), key)
    const message = { subject, payload: value, headers, needsNoLease: key === OWNER }
    try {
      const { seq } = await retry(
        'write the clock',
        () => publisher.publish(message),
        ({ code }) => isOutdated(code),
      )
      this.#revisions.set(key, seq)
    } catch (error) {
      if (!(error instanceof JetStreamApiError)) throw error
      // An earlier attempt may have succeeded even though its response was lost.
      const isOwn = (await this.#read(key)) === value && (await this.#read(OWNER)) === this.#own
      if (isOwn) return
      const failure = replaced(error)
      this.#onReplaced(failure)
      throw failure
    }
  }
}

/** The error of an agent whose bucket another one has taken over. */
export function replaced(cause?: unknown): NatsKvError {
  const message = 'another agent has taken over the bucket: run only one agent per bucket and site'
  return new NatsKvError('NATS_KV_REPLACED', message, { cause })
}
