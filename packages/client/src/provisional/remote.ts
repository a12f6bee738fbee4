/** A subscription that reports its phases, and lets provisional changes be compared with each update. */
import type { ApplyResult } from '@joinery/core'
import { type FollowedEvents, RemoteDocument, type RemoteOptions } from '@joinery/sync'
import type { DocumentSession, ExtensionFrame } from '@joinery/sync/internal'

type Subscribed = Parameters<RemoteDocument['begin']>[1]
type LocalDocument = NonNullable<RemoteOptions['doc']>

interface RemoteHooks {
  /** Returns false if the update must not be applied, because the state has been replaced. */
  admits(update: Uint8Array): boolean
  onSynced(session: DocumentSession, handle: number): void
  onSuspended(): void
  onFrame(frame: ExtensionFrame): void
  onWritten(): void
}

const NOT_APPLIED: ApplyResult = { applied: [], refused: [], duplicates: 0, waiting: 0, changed: false }

export class WatchedRemote extends RemoteDocument {
  readonly #hooks: RemoteHooks
  #session: DocumentSession | undefined

  constructor(options: RemoteOptions, events: FollowedEvents, hooks: RemoteHooks) {
    const { doc, make } = options
    super(
      { ...options, make: (parts) => guarded(make(parts), hooks), ...(doc && { doc: guarded(doc, hooks) }) },
      events,
    )
    this.#hooks = hooks
  }

  override begin(session: DocumentSession, frame: Subscribed): boolean {
    this.#session = session
    return super.begin(session, frame)
  }

  override synced(version: number): void {
    super.synced(version)
    if (this.#session && this.followable) this.#hooks.onSynced(this.#session, this.handle)
  }

  override suspend(isWaking?: boolean): void {
    if (this.#session) this.#hooks.onSuspended()
    this.#session = undefined
    super.suspend(isWaking)
  }

  override send(): void {
    super.send()
    this.#hooks.onWritten()
  }

  extension(frame: ExtensionFrame): void {
    this.#hooks.onFrame(frame)
  }
}

function guarded(doc: LocalDocument, hooks: RemoteHooks): LocalDocument {
  return {
    incarnation: doc.incarnation,
    apply: (update) => (hooks.admits(update) ? doc.apply(update) : NOT_APPLIED),
    changesSince: (version) => doc.changesSince(version),
    checkOf: (actor) => doc.checkOf(actor),
    known: (actor) => doc.known(actor),
    version: () => doc.version(),
  }
}
