/**
 * Syncs one client document with the server across connections: applies remote changes and sends local ones. The caller
 * stores its changes first, and owns the list of unacknowledged changes.
 */

import { CoreError, encodeBundle, ShortBundleReader, ShortBundleWriter } from '@joinery/core'
import { explain } from '@joinery/core/internal'
import type { EventFrame } from '../wire/event-frames.ts'
import type { AuthorName, Chunk, From, Known, Peers, Refused, Subscribed, Update } from '../wire/frames.ts'
import { encodeHistory } from '../wire/history-payload.ts'
import { recoveryBytesMax, vectorEntriesMax } from '../wire/limits.ts'
import { type RefusalCode, refusalOf, SessionRefusal } from '../wire/refusal.ts'
import type { AccessState } from '../wire/roles.ts'
import { LogPosition } from './log-position.ts'
import { compareHistory } from './own-history.ts'
import { PartialDocument } from './partial-document.ts'
import { Receiver, type Restored } from './receiver.ts'
import type {
  DocumentSession,
  FollowedEvents,
  FollowState,
  LocalDocument,
  Position,
  RemoteOptions,
  SubscribeRequest,
} from './remote-types.ts'
import { type Outgoing, SendWindow } from './send-window.ts'
import { Sender } from './sender.ts'
import type { ShortBundles } from './short-bundles.ts'
import { Signals } from './signals.ts'

/** Default flow-control window, large enough for a 1 MB document without waiting for credit. */
const WINDOW_BYTES = 2_097_152

/** While only local changes are refused, remote ones are still received. */
type Standing =
  | { readonly state: 'connecting' | 'live'; readonly refusal?: never; readonly of?: never }
  | { readonly state: 'refused'; readonly refusal: SessionRefusal; of: 'document' | 'changes' }

/** The subscription on the current connection. */
interface Subscription {
  readonly session: DocumentSession
  readonly handle: number
  isSynced: boolean
}

/** The base class of `RemoteDocument`. It exchanges whole bundles unless it is given the codec of short ones. */
export class BareRemote {
  /** The options that the document was created with. */
  declare readonly options: RemoteOptions
  readonly #events: FollowedEvents
  readonly #sender: Sender
  readonly #signals: Signals
  readonly #receiver = new Receiver()
  #doc: LocalDocument | undefined
  readonly #partial = new PartialDocument()
  readonly #short: ShortBundles | undefined
  #subscription: Subscription | undefined
  #standing: Standing = { state: 'connecting' }
  /** Whether the last known role is `owner`. Whoever has been told none has created the document. */
  #owns = true
  #incarnationThere = ''
  #isLost = false
  /** How much of the local actor's history the server had when the subscription began. */
  #known: Known = { known: 0, knownCheck: 0 }
  readonly #log: LogPosition
  /**
   * The log version at which the client last reconnected because an update had missing dependencies. If this recurs at
   * the same version, the server lacks those dependencies too, so the client continues without them.
   */
  #lackingAt: number | undefined = -1

  constructor(options: RemoteOptions, events: FollowedEvents, short?: ShortBundles) {
    this.#short = short
    this.options = options
    this.#events = events
    this.#signals = new Signals(events)
    this.#log = new LogPosition(options.position)
    this.#doc = options.doc
    this.#sender = new Sender({
      pending: options.pending,
      short,
      maySend: () => this.#doc !== undefined && this.refusal === undefined && options.maySend?.() !== false,
    })
  }

  /** Whether the document is currently being kept in sync with the server. */
  get state(): FollowState {
    return this.#standing.state
  }

  /** The reason why the document or one of its changes was refused, if any. */
  get refusal(): SessionRefusal | undefined {
    return this.#standing.refusal
  }

  /** Whether the document can be subscribed to, even if local changes are refused. */
  get followable(): boolean {
    return this.#standing.of !== 'document'
  }

  /** Whether local changes are waiting for the server to store them. False while the document is refused. */
  get hasUnsent(): boolean {
    return this.refusal === undefined && this.options.pending().length > 0
  }

  /** The server's incarnation of the document; empty if it is not known yet or the document does not exist. */
  get incarnationThere(): string {
    return this.#incarnationThere
  }

  /** After `incarnation_mismatch`: whether the server lost the local incarnation, rather than deleting it. */
  get isLost(): boolean {
    return this.#isLost
  }

  /** The server log position up to which all changes have been received; undefined if not known yet. */
  get position(): Position | undefined {
    return this.#log.position
  }

  /** Schedules sending after the caller has added pending changes. */
  send(): void {
    this.#sender.schedule()
  }

  /** Clears the refusal and resends pending changes. Returns false if the document must be subscribed to first. */
  retry(): boolean {
    if (this.refusal === undefined) return true
    const subscribed = this.handle > 0 && this.followable
    this.#become({ state: subscribed && this.#subscription?.isSynced ? 'live' : 'connecting' })
    if (subscribed) this.send()
    return subscribed
  }

  /** Number of acknowledged changes that the server has lost and that are being resent. */
  protected get lostCount(): number {
    return this.#sender.window.lostCount
  }

  /** The local document; undefined until it is downloaded or the server reports that it does not exist. */
  get doc(): LocalDocument | undefined {
    return this.#doc
  }

  /** The number by which frames refer to the document. */
  get handle(): number {
    return this.#subscription?.handle ?? 0
  }

  /** Whether to ask the server for short bundles. @internal */
  get shortens(): boolean {
    return this.#short !== undefined
  }

  /** Publishes this client's presence in the document. An empty state removes it. */
  present(state: Uint8Array): void {
    this.#signals.present(state)
  }

  /** Sends a one-off event if connected to a server that supports events. `onEvent` gets the response. */
  broadcast(id: string, payload: Uint8Array): void {
    this.#signals.broadcast(id, payload)
  }

  /** Builds the `subscribe` frame for a new connection. */
  request(number: number, storeId: string): SubscribeRequest {
    const { id, type, actor, windowBytes = WINDOW_BYTES } = this.options
    return {
      kind: 'subscribe',
      request: number,
      id,
      type,
      actor: actor.id,
      window: windowBytes,
      from: this.#from(storeId),
      resume: this.#receiver.resume,
    }
  }

  #from(storeId: string): From {
    const position = this.#log.at(storeId)
    if (this.#doc === undefined) {
      if (position === undefined) this.#partial.take()
      return position ?? { by: 'nothing' }
    }
    const entries = [...(this.options.stored?.version() ?? this.#doc.version()).entries()]
    if (entries.length > vectorEntriesMax) return position ?? { by: 'nothing' }
    if (position !== undefined) return { ...position, entries }
    const owns = this.options.stored?.owns?.() ?? this.#owns
    return { by: 'vector', incarnation: this.#doc.incarnation, entries, owns }
  }

  /** Handles the `subscribed` frame. Returns false if the client must subscribe again without its log position. */
  begin(session: DocumentSession, frame: Subscribed): boolean {
    if (!this.#partial.isEmpty && frame.incarnation !== this.position?.incarnation) {
      // The partial download belongs to another incarnation.
      this.#partial.take()
      this.#log.forget()
      return false
    }
    // The log was rolled back. Subscribe again with a version vector, since a position cannot show what was lost.
    if (this.#doc !== undefined && this.#log.wentBack(session.storeId, frame.version)) return false
    this.#subscription = { session, handle: frame.handle, isSynced: false }
    this.#signals.begin(session, frame.handle)
    this.#incarnationThere = frame.incarnation
    this.#known = frame
    this.#receiver.begin(frame.window, this.#short)
    this.#sender.begin(session, frame.handle)
    if (this.#doc !== undefined && frame.incarnation !== '' && frame.incarnation !== this.#doc.incarnation) {
      this.#isLost = frame.isLacking || this.#log.isLacking
      this.fail('incarnation_mismatch', 'the document was replaced on the server')
      return true
    }
    if (frame.incarnation === '' && this.#doc === undefined) {
      this.#doc = this.options.make([])
    }
    if (this.#doc !== undefined) this.#greet(this.#doc)
    this.#log.isLacking = frame.isLacking && this.#recover()
    this.#sender.flush()
    return true
  }

  /** Queues an upload of the data that the server has lost. Returns false if there is none or it is too large. */
  #recover(): boolean {
    const { stored } = this.options
    const snapshot = stored?.snapshot() ?? encodeHistory(stored?.history?.())
    if (snapshot === undefined || snapshot.length > recoveryBytesMax) return false
    this.#sender.window.recover(snapshot)
    return true
  }

  #recovered(): void {
    if (this.#subscription) this.#log.recovered(this.#subscription.session.storeId)
    this.#tellPlace()
  }

  /** Reports the current log position in an empty update if the caller's stored position is no longer valid. */
  #tellPlace(): void {
    const isThere = this.#doc !== undefined && this.#incarnationThere !== ''
    if (isThere && this.#log.isUntold) this.#tellUpdate(encodeBundle([]))
  }

  #tellUpdate(payload: Uint8Array): void {
    const position = this.#log.tell()
    if (position !== undefined) this.#events.onUpdate?.(payload, position)
  }

  /** Compares the local actor's history with the server's, and queues missing changes for resending. */
  #greet(doc: LocalDocument): void {
    const { actor, pending } = this.options
    const { known } = this.#known
    const lost = compareHistory(doc, actor.id, pending(), this.#known)
    this.#sender.window = new SendWindow(lost === 'copied' ? [] : lost)
    for (const change of pending()) {
      if (change.state === 'made') continue
      change.state = change.actor === actor.id && change.last <= known ? 'sent' : 'written'
    }
    if (lost === 'copied') {
      this.fail(
        'forked',
        explain('the server has conflicting changes by this actor: this storage was copied') ??
          'this storage was copied',
      )
    }
  }

  /** Called when the connection is lost or the subscription ends. With `isWaking`, the document stays live. */
  suspend(isWaking?: boolean): void {
    this.#subscription = undefined
    this.#sender.suspend()
    this.#signals.suspend(isWaking)
    if (this.#standing.state === 'live' && !isWaking) this.#become({ state: 'connecting' })
  }

  /** Called regularly while the connection is parked. Passes the known presence to `onPeers` again. */
  parked(): void {
    this.#signals.renew()
  }

  /** Called by the session with an update from the server. */
  update(frame: Pick<Update, 'version' | 'payload'>): void {
    const { version } = frame
    const restored = this.#receiver.restore(frame, this.#subscription?.session.packer)
    if (this.#doc === undefined) this.#gather(restored.payload, version)
    else this.#attempt(() => this.#apply(restored, version))
  }

  /** Runs a task, turning a core error or `outdated` into a refusal of this document, so that others keep syncing. */
  #attempt(task: () => void): void {
    try {
      task()
    } catch (error) {
      if (error instanceof CoreError) this.fail(refusalOf(error), error.message)
      else if (error instanceof SessionRefusal && error.code === 'outdated') this.fail(error.code, error.message)
      else throw error
    }
  }

  #apply({ payload, records }: Restored, version: number): void {
    const doc = this.#doc
    const { waiting = 0 } = (records && this.#short?.apply?.(doc, records)) ?? doc?.apply(payload) ?? {}
    const before = this.position?.version
    // An update was lost in transit. Throwing forces a reconnect, which resumes after the last complete update.
    if (waiting > 0 && before !== this.#lackingAt) {
      this.#lackingAt = before
      throw new SessionRefusal('missing_dependencies', explain('an update depends on missing updates'))
    }
    this.#advance(version)
    this.#tellUpdate(payload)
  }

  #gather(payload: Uint8Array, version: number): void {
    this.#advance(version)
    if (this.position !== undefined) this.#partial.add(payload, this.position)
  }

  /** Loads all downloaded parts at once, so that the local actor's earlier changes are not mistaken for a fork. */
  #load(): void {
    const parts = this.#partial.take()
    this.#doc = this.options.make(parts.map(({ payload }) => payload))
    this.#greet(this.#doc)
    for (const { payload, position } of parts) this.#events.onUpdate?.(payload, position)
    this.#log.tell()
  }

  #advance(version: number): void {
    const incarnation = this.#doc?.incarnation ?? this.#incarnationThere
    if (this.#subscription && incarnation !== '') {
      this.#log.advance(this.#subscription.session.storeId, incarnation, version)
    }
  }

  /** Called by the session with part of a large update, which is applied once it is complete. */
  chunk(frame: Chunk): void {
    const whole = this.#receiver.join(frame)
    if (whole === undefined) this.#events.onStatus?.()
    else this.update(whole)
  }

  /** Download progress while a large document is being received. */
  get progress(): { readonly bytes: number; readonly total: number } | undefined {
    return this.#receiver.progress
  }

  /** Counts consumed bytes, and sends credit once half of the window is used. */
  taken(size: number): void {
    const bytes = this.#receiver.taken(size)
    if (bytes !== undefined) this.#subscription?.session.send({ kind: 'credit', handle: this.handle, bytes })
  }

  /** Called by the session when the subscription has caught up with the server. */
  synced(version: number): void {
    if (!this.#partial.isEmpty) this.#attempt(() => this.#load())
    this.#advance(version)
    this.#tellPlace()
    if (this.#subscription) this.#subscription.isSynced = true
    // Report the stored counter only after the download, which may reveal a fork caused by copied storage.
    if (this.followable && this.refusal?.code !== 'forked') this.#events.onKnown?.(this.#known.known)
    if (this.refusal === undefined) this.#become({ state: 'live' })
  }

  /** Handles an `access` frame. */
  permitted({ role, fields, reason, lacking }: AccessState): void {
    this.#owns = role === 'owner'
    this.#events.onAccess?.({ role, fields, reason, lacking })
  }

  /** Called by the session with presence updates, which are passed to `onPeers`. */
  peers(peers: Peers['peers']): void {
    this.#signals.heard(peers)
  }

  /** Called by the session with a one-off event, which is passed to `onEvent`. */
  event(frame: EventFrame): void {
    this.#signals.unanswered.delete(frame.id)
    this.#events.onEvent?.(frame)
  }

  /** Handles an `authors` frame. */
  named(authors: readonly AuthorName[]): void {
    this.#events.onAuthors?.(authors)
  }

  /** Called by the session when the server has stored a batch. Sends further pending changes. */
  acknowledged(batch: number): void {
    this.#tellStored(this.#sender.acknowledged(batch))
    if (this.#log.isLacking && !this.#sender.window.isRecovering) this.#recovered()
    this.#sender.flush()
    this.#events.onStatus?.()
  }

  /** Called by the session when the server has refused a batch, or part of one. */
  refused(frame: Refused): void {
    const { code, message, retryAfterMs } = frame
    this.#events.onServerTime?.(frame.serverMicros)
    const { stored, isRecovery } = this.#sender.refused(frame)
    this.#tellStored(stored)
    if (isRecovery) {
      // Give up on recovery, which another client may complete. Send local changes anyway: they are checked separately.
      this.#events.onUnwelcome?.()
      this.#recovered()
      this.#sender.flush()
      return
    }
    if (retryAfterMs === 0) {
      this.fail(code as RefusalCode, message)
      if (this.#standing.state === 'refused') this.#standing.of = 'changes'
      return
    }
    this.#sender.hold(retryAfterMs, code === 'quota_exceeded')
    this.#events.onHeld?.(new SessionRefusal(code as RefusalCode, message, { retryAfterMs }))
  }

  /** Records that the document or one of its changes was refused. Local data is kept. */
  fail(code: RefusalCode, message: string): void {
    this.#become({ state: 'refused', refusal: new SessionRefusal(code, message), of: 'document' })
  }

  #tellStored(changes: readonly Outgoing[]): void {
    if (changes.length > 0) this.#events.onStored?.(changes)
  }

  /** Reports a new state, and every refusal. */
  #become(next: Standing): void {
    if (this.state === next.state && !next.refusal) return
    this.#standing = next
    this.#events.onStatus?.()
  }
}

/**
 * Syncs one client document with the server across connections: applies remote changes and sends local ones. The caller
 * stores its changes first, and owns the list of unacknowledged changes.
 */
export class RemoteDocument extends BareRemote {
  constructor(options: RemoteOptions, events: FollowedEvents) {
    super(options, events, { Reader: ShortBundleReader, Writer: ShortBundleWriter })
  }
}
