/**
 * The replicas behind a document handle. Each belongs to one user. When another user signs in, the replica unsubscribes
 * but stays visible until the new user's replica has loaded. The handle then switches atomically and closes the old
 * one. An edit therefore always belongs to the user whose copy is shown.
 */
import type { FieldSpecs, Seed } from '@joinery/core'
import type { DocReplica } from '../local/storage-provider.ts'
import { type ClientContext, ofPresentPerson, type ReplicaOptions } from './context.ts'

export class Replicas<S extends FieldSpecs> {
  declare options: ReplicaOptions<S>
  readonly #onSwitch: (error: unknown) => void
  /** Resolves when the latest user's replica is shown, even if it failed to load. */
  #switched: Promise<unknown>
  #isClosed = false
  /** All replicas, including those still loading or finishing their writes. */
  readonly all: Set<DocReplica<S>> = new Set()
  /** Resolves when the replicas of previous users have finished writing to storage. */
  former: Promise<void> | undefined
  declare shown: DocReplica<S>
  /** The context of the shown replica. */
  declare context: ClientContext

  /** @param onSwitch called after switching replicas, with the error if the new one failed to load. */
  constructor(options: ReplicaOptions<S>, onSwitch: (error: unknown) => void) {
    this.options = options
    this.#onSwitch = onSwitch
    this.context = ofPresentPerson(options.context)
    this.shown = this.#open(this.context, options.after)
    this.#switched = failureOf(this.shown)
  }

  /** Resolves when the current user's replica is loaded. */
  async loaded(): Promise<void> {
    for (let awaited: unknown; awaited !== this.#switched; await awaited) awaited = this.#switched
    return this.shown.loaded
  }

  /** Switches to a replica for the user who has just signed in. */
  changeUser(): void {
    for (const replica of this.all) replica.changeUser?.()
    const context = ofPresentPerson(this.options.context)
    // Run every switch in order: two replicas of the same user must never be open at once.
    this.#switched = this.#switched.then(() => this.#switchTo(context))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([this.former, ...[...this.all].map((replica) => replica.close())])
  }

  async #switchTo(context: ClientContext): Promise<void> {
    if (this.#isClosed) return
    const next = this.#open(context, this.former)
    const error = await failureOf(next)
    if (this.#isClosed) return
    const before = this.shown
    void next.stash?.(before.unstored?.() ?? [])
    this.shown = next
    this.context = context
    this.former = before.close().then(() => void this.all.delete(before))
    this.#onSwitch(error)
  }

  #open(context: ClientContext, after: Promise<void> | undefined): DocReplica<S> {
    const { onChange, onStatus, onPeers, onEvent } = this.options
    const ifShown =
      <A extends unknown[]>(emit?: (...args: A) => void) =>
      (...args: A): void => {
        if (this.context === context) emit?.(...args)
      }
    const options: ReplicaOptions<S> = {
      ...this.options,
      context,
      after,
      onChange: ifShown(onChange),
      onStatus: ifShown(onStatus),
      onPeers: ifShown(onPeers),
      onEvent: ifShown(onEvent),
    }
    const replica = context.replica(options)
    this.all.add(replica)
    return replica
  }

  /** Sets the seed for all current and future replicas. */
  showSeed(seed: Seed): void {
    this.options = { ...this.options, seed }
    for (const replica of this.all) replica.showSeed?.(seed)
  }
}

function failureOf(replica: Pick<DocReplica<FieldSpecs>, 'loaded'>): Promise<unknown> {
  return replica.loaded.catch((error: unknown) => error)
}
