/** Performs the I/O that the collection of tombstones adds to a node. */
import type { CollectionOutput, CollectionStatus, EpochRecord, PlacedEngine, Retention } from '@joinery/sync/placement'
import type { IncarnationKey } from '@joinery/sync/replication'
import { NodeError } from '../errors.ts'
import type { NodeParts } from '../node-parts.ts'
import { Saver } from '../saver.ts'
import type { NodeOptions } from '../types.ts'
import { saveEpoch } from './stored-epoch.ts'
import type { NodeTombstones } from './types.ts'

/** Throws `NODE_REQUEST_INVALID` if the node cannot remove tombstones. */
export function retentionOf({ keepDeletedMs, wallMs, ...options }: NodeOptions): Retention | undefined {
  if (keepDeletedMs === undefined) return undefined
  const obstacle = obstacleOf(keepDeletedMs, options)
  if (obstacle !== undefined) throw new NodeError('NODE_REQUEST_INVALID', `cannot remove tombstones: ${obstacle}`)
  return { keepMs: keepDeletedMs, wallMs }
}

function obstacleOf(keepMs: number, options: Pick<NodeOptions, 'signing' | 'store'>): string | undefined {
  if (!(Number.isFinite(keepMs) && keepMs >= 0)) return `expected a duration of 0 ms or more, got ${keepMs}`
  if (options.signing !== undefined) return 'a signed deletion must be remembered permanently'
  return options.store.forget === undefined ? 'the store does not implement forget()' : undefined
}

export class CollectionHost implements NodeTombstones {
  readonly #node: NodeParts
  readonly #placed: PlacedEngine
  readonly #recorder: Saver
  readonly #remover: Saver
  #record: EpochRecord = { epoch: 0, promised: 0 }
  #lives: readonly IncarnationKey[] = []
  #recorded: Promise<void> = Promise.resolve()

  constructor(node: NodeParts, placed: PlacedEngine) {
    const { store, observer } = node.options
    this.#node = node
    this.#placed = placed
    this.#recorder = new Saver(node.options, async () => {
      await saveEpoch(store, this.#record)
      node.take({ type: 'epoch-stored' })
    })
    this.#remover = new Saver(node.options, async () => {
      await node.store.forget(this.#lives)
      observer?.collection?.({ type: 'collected', count: this.#lives.length })
      this.#lives = []
      node.take({ type: 'collected' })
    })
  }

  perform(output: CollectionOutput): void {
    if (output.type === 'fenced') this.#node.options.observer?.collection?.(output)
    else if (output.type === 'store-epoch') {
      this.#record = output.record
      this.#recorded = this.#recorder.save()
    } else {
      for (const { document } of output.lives) this.#node.documents.incarnations.forget(document)
      this.#lives = output.lives
      void this.#remover.save()
    }
  }

  status(): CollectionStatus {
    return this.#placed.collection()
  }

  async rejoin(): Promise<void> {
    // The engine stores one record at a time, and would ignore the request.
    for (let awaited: unknown; awaited !== this.#recorded; await awaited) awaited = this.#recorded
    if (this.status().fencedBy === undefined) throw new NodeError('NODE_REQUEST_INVALID', 'the node is not fenced')
    this.#node.take({ type: 'rejoin' })
    await this.#recorded
  }

  async stop(): Promise<void> {
    await Promise.all([this.#recorder.stop(), this.#remover.stop()])
  }
}
