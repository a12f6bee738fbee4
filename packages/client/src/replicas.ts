/**
 * The replicas behind a document's handle. A replica belongs to one person for life. When somebody else signs in, it
 * leaves the server, but stays in use until the next person's replica is loaded. Then the handle switches in one step,
 * and the former replica is closed like any document. So an edit always belongs to the person whose copy is shown.
 */
import type { FieldSpecs, Seed } from '@joinery/core'
import { type ClientContext, ofPresentPerson, type ReplicaOptions } from './context.ts'
import type { DocReplica } from './storage-provider.ts'

export class Replicas<S extends FieldSpecs> {
  #options: ReplicaOptions<S>
  readonly #onSwitch: (error: unknown) => void
  /** Resolves when the replica of the person who signed in last is shown, whether it could be loaded or not. */
  #switched: Promise<unknown>
  #isClosed = false
  /** Including one that is being loaded, and one that is still writing. */
  readonly all: Set<DocReplica<S>> = new Set()
  /** Resolves when all former replicas have written everything. */
  former: Promise<void> | undefined
  shown: DocReplica<S>
  /** That of the replica that is shown. */
  context: ClientContext

  /** @param onSwitch another replica is shown. Gets the reason if that could not be loaded. */
  constructor(options: ReplicaOptions<S>, onSwitch: (error: unknown) => void) {
    this.#options = options
    this.#onSwitch = onSwitch
    this.context = ofPresentPerson(options.context)
    this.shown = this.#open(this.context, options.after)
    this.#switched = failureOf(this.shown)
  }

  /** Resolves when the present person's replica is loaded. */
  async loaded(): Promise<void> {
    for (let awaited: unknown; awaited !== this.#switched; await awaited) awaited = this.#switched
    return this.shown.loaded
  }

  /** Somebody else uses the device. */
  changeUser(): void {
    for (const replica of this.all) replica.changeUser?.()
    const context = ofPresentPerson(this.#options.context)
    // None is skipped: two replicas of one person must never be open at once.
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
    void next.park?.(before.unkept?.() ?? [])
    this.shown = next
    this.context = context
    this.former = before.close().then(() => void this.all.delete(before))
    this.#onSwitch(error)
  }

  #open(context: ClientContext, after: Promise<void> | undefined): DocReplica<S> {
    const { onChange, onStatus, onPeers, onEvent } = this.#options
    const ifShown =
      <A extends unknown[]>(tell?: (...args: A) => void) =>
      (...args: A): void => {
        if (this.context === context) tell?.(...args)
      }
    const options: ReplicaOptions<S> = {
      ...this.#options,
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

  /** Replicas that are opened later show the seed too. */
  sow(seed: Seed): void {
    this.#options = { ...this.#options, seed }
    for (const replica of this.all) replica.sow?.(seed)
  }
}

function failureOf(replica: Pick<DocReplica<FieldSpecs>, 'loaded'>): Promise<unknown> {
  return replica.loaded.catch((error: unknown) => error)
}
