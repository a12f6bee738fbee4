/**
 * Hands a node's data over to a peer before the node leaves permanently, because its disk may be discarded. The node
 * stops accepting local writes, then sends digests until a peer confirms that one matches its own data. A leaving node
 * confirms no digests itself, so that nodes leaving together do not rely on each other.
 */
import type { Scheduler } from '@joinery/sync'
import { readStamp } from '@joinery/sync/placement'
import { hashText, type Message, MessageCodec } from '@joinery/sync/replication'
import { nodeCompression } from '@joinery/transport/deflate'
import { NodeError } from './errors.ts'

/** Interval between comparisons. Usually long enough for a peer to receive the changes it was missing. */
const COMPARE_AGAIN_MS = 1_000

export interface HandOverOptions {
  readonly scheduler: Pick<Scheduler, 'after'>
  readonly handOverMsMax: number
  readonly compare: () => void
}

export class HandOver {
  readonly #options: HandOverOptions
  readonly #codec = new MessageCodec(nodeCompression)
  /** The digests sent to peers. */
  readonly #digests = new Set<string>()
  #cancelNext: () => void = () => {}
  #resolve: () => void = () => {}
  #reject: (error: NodeError) => void = () => {}
  /** Resolves when a peer has all data. Rejects with `NODE_NOT_HANDED_OVER` or `NODE_STOPPED`. */
  readonly done: Promise<void>

  constructor(options: HandOverOptions) {
    this.#options = options
    const { scheduler, handOverMsMax } = options
    const late = new NodeError(
      'NODE_NOT_HANDED_OVER',
      'the handover timed out before any peer had all the data: check that a peer is connected',
    )
    const cancelLate = scheduler.after(handOverMsMax, () => this.#reject(late))
    this.done = new Promise<void>((resolve, reject) => {
      this.#resolve = resolve
      this.#reject = reject
    }).finally(() => {
      cancelLate()
      this.#cancelNext()
    })
    this.#compare()
  }

  #compare(): void {
    const { scheduler, compare } = this.#options
    compare()
    this.#cancelNext = scheduler.after(COMPARE_AGAIN_MS, () => this.#compare())
  }

  /** Inspects an incoming message for a digest confirmation. The engine also receives the message. */
  heard(bytes: Uint8Array): void {
    const message = this.#decode(bytes)
    if (message?.kind === 'equal' && this.#digests.has(hashText(message.root))) this.#resolve()
  }

  /** Inspects an outgoing message from the engine and returns whether it may be sent. */
  maySend(bytes: Uint8Array): boolean {
    const message = this.#decode(bytes)
    if (message?.kind === 'digest') this.#digests.add(hashText(message.root))
    return message?.kind !== 'equal'
  }

  #decode(bytes: Uint8Array): Message | undefined {
    try {
      return this.#codec.decode(readStamp(bytes).message)
    } catch {
      // Ignore malformed messages: the engine reports them.
      return undefined
    }
  }

  stop(error: NodeError = new NodeError('NODE_STOPPED', 'the node is stopping')): void {
    this.#reject(error)
  }
}
