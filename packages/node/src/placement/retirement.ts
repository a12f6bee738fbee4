/**
 * Retires a node that leaves the cluster, and declares it again if it stays after all or is restarted. A stored marker
 * distinguishes this from a retirement by the operator, which remains in effect.
 */
import { PlacementError } from '@joinery/sync/placement'
import { NodeError } from '../errors.ts'
import type { NodeParts } from '../node-parts.ts'
import type { Controls } from './controls.ts'
import type { Dropper } from './dropper.ts'
import type { Marker } from './marker.ts'

const POLL_MS = 100

export class Retirement {
  readonly #node: NodeParts
  readonly #placement: Controls
  readonly #marker: Marker
  readonly #dropper: Dropper
  #isLeaving = false
  #undoing: Promise<void> | undefined

  constructor(node: NodeParts, placement: Controls, marker: Marker, dropper: Dropper) {
    this.#dropper = dropper
    this.#marker = marker
    this.#node = node
    this.#placement = placement
  }

  /** Retires the node, and resolves when it has handed over and erased all its shards. */
  async leave(signal: AbortSignal): Promise<void> {
    this.#isLeaving = true
    await this.#undoing
    // Retire even if all rules were removed, so that later rules assign no shards to this node.
    if (this.#placement.status() !== undefined && !this.#isRetired) await this.#retire()
    await this.#drain(signal)
  }

  /** Whether the node neither owns shards nor stores any of their documents. */
  get isComplete(): boolean {
    const status = this.#placement.status()
    if (status === undefined) return true
    return status.handOver.remaining === 0 && !status.isErasing && status.rules.every(({ owned }) => owned === 0)
  }

  /** Ends an attempt to leave. */
  async stay(): Promise<void> {
    this.#isLeaving = false
    await this.undoIfStaying()
  }

  /** Reverses the node's own retirement, unless it is still leaving. Reports a failure; call it again to retry. */
  async undoIfStaying(): Promise<void> {
    if (!this.#marker.isSet || this.#isLeaving || this.#placement.status() === undefined) return
    this.#undoing ??= this.#undo()
      .catch((error: unknown) => this.#node.options.observer?.storeFailed?.(error))
      .finally(() => {
        this.#undoing = undefined
      })
    await this.#undoing
  }

  async #undo(): Promise<void> {
    const { node } = this.#node.options
    if (this.#isRetired) await this.#placement.declare(node)
    await this.#marker.set(false)
  }

  get #isRetired(): boolean {
    return this.#placement.status()?.nodes.find(({ node }) => node === this.#node.options.node)?.isRetired === true
  }

  async #retire(): Promise<void> {
    const { node } = this.#node.options
    await this.#marker.set(true)
    try {
      await this.#placement.apply({ kind: 'retire', node })
    } catch (cause) {
      if (!(cause instanceof PlacementError)) throw cause
      throw new NodeError('NODE_NOT_HANDED_OVER', `the node cannot be retired: ${cause.message}`, { cause })
    }
  }

  /** Waits for as long as the handover makes progress, because its duration depends on the amount of data. */
  async #drain(signal: AbortSignal): Promise<void> {
    const { scheduler } = this.#node.options
    let lastProgress = -1
    let deadlineMs = 0
    while (!this.isComplete) {
      signal.throwIfAborted()
      const { remaining = 0, done = 0, copied = 0, to = [] } = this.#placement.status()?.handOver ?? {}
      // A document is first copied, and then dropped.
      const progress = copied + 2 * done
      const isProgressing = progress !== lastProgress || this.#dropper.isFirstErasureRunning
      if (isProgressing) deadlineMs = scheduler.nowMs() + this.#node.limits.handOverMsMax
      lastProgress = progress
      if (scheduler.nowMs() > deadlineMs) throw stalled(remaining, to)
      await new Promise<void>((resolve) => scheduler.after(POLL_MS, resolve))
    }
  }
}

function stalled(remaining: number, to: readonly string[]): NodeError {
  const documents = remaining === 1 ? '1 document' : `${remaining} documents`
  const why =
    remaining > 0
      ? `the owners have yet to confirm ${documents} (${to.join(', ') || 'the rule has no nodes left'})`
      : 'the node was declared again, or could not erase its documents'
  return new NodeError('NODE_NOT_HANDED_OVER', `the handover has stalled: ${why}`)
}
