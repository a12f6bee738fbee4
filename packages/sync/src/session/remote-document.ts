/**
 * A document as the server has it, on the client's side: takes what others change, and sends the caller's changes. It lives across
 * connections. The caller stores its changes first, and has the only list of those that the server lacks.
 */

import { CoreError, encodeBundle } from '@joinery/core'
import type { EventFrame } from './event-frames.ts'
import type {
  AccessState,
  AuthorName,
  Chunk,
  From,
  Known,
  Peers,
  Refused,
  Subscribe,
  Subscribed,
  Update,
} from './frames.ts'
import { protocolVersions } from './frames.ts'
import { encodeHistory } from './history-payload.ts'
import { recoveryBytesMax, vectorEntriesMax } from './limits.ts'
import { LogPosition } from './log-position.ts'
import { compareHistory } from './own-history.ts'
import { PartialDocument } from './partial-document.ts'
import { Receiver } from './receiver.ts'
import { type RefusalCode, refusalOf, SessionRefusal } from './refusal.ts'
import type {
  DocumentSession,
  FollowedEvents,
  FollowState,
  LocalDocument,
  Position,
  RemoteOptions,
} from './remote-types.ts'
import { everythingAllowed } from './roles.ts'
import type { Outgoing } from './send-window.ts'
import { Sender } from './sender.ts'

/** Documents of a megabyte arrive without a pause for credit. */
const WINDOW_BYTES = 2_097_152

export class RemoteDocument {
  readonly options: RemoteOptions
  readonly #events: FollowedEvents
  readonly #sender: Sender
  readonly #receiver = new Receiver()
  #doc: LocalDocument | undefined
  readonly #partial = new PartialDocument()
  #session: DocumentSession | undefined
  #handle = 0
  #state: FollowState = 'connecting'
  #refusal: SessionRefusal | undefined
  /** Refused are changes only: what others change is still taken. */
  #sendsOnly = false
  #incarnationThere = ''
  #isLost = false
  /** What the server had of the own actor when the document was subscribed to. */
  #known: Known = { known: 0, knownCheck: 0 }
  readonly #log: LogPosition
  /**
   * Where this client was in the server's log when it last reconnected because an update depended on changes that had not arrived. If they are missing
   * again from there on, the server does not have them either, and the client goes on without them.
   */
  #lackingAt: number | undefined = -1
  #synced = false

  constructor(options: RemoteOptions, events: FollowedEvents) {
    this.options = options
    this.#events = events
    this.#log = new LogPosition(options.position)
    this.#doc = options.doc
    this.#sender = new Sender({
      pending: options.pending,
      maySend: () => this.#doc !== undefined && this.#refusal === undefined,
    })
  }

  get state(): FollowState {
    return this.#state
  }

  /** Why the server refused. */
  get refusal(): SessionRefusal | undefined {
    return this.#refusal
  }

  /** Whether the server takes the document, though perhaps not what was changed here. */
  get followable(): boolean {
    return this.#refusal === undefined || this.#sendsOnly
  }

  get hasUnsent(): boolean {
    return this.#refusal === undefined && this.options.pending().length > 0
  }

  /** The incarnation that the server has; empty before it said so, and where it has none. */
  get incarnationThere(): string {
    return this.#incarnationThere
  }

  /** After `incarnation_mismatch`: whether the server has lost the incarnation that is here, rather than deleted it. */
  get isLost(): boolean {
    return this.#isLost
  }

  /** How far in the server's log everything is here; undefined before it said so. */
  get position(): Position | undefined {
    return this.#log.position
  }

  /** The caller's list has something new to send. */
  send(): void {
    this.#sender.schedule()
  }

  /** Forgets that something was refused, and sends it again. Answers false where the document has to be subscribed to first. */
  retry(): boolean {
    if (this.#refusal === undefined) return true
    this.#refusal = undefined
    const subscribed = this.#handle > 0 && this.#sendsOnly
    this.#become(subscribed && this.#synced ? 'live' : 'connecting')
    if (subscribed) this.send()
    return subscribed
  }

  /** Changes that the server had stored, has lost and is sent again. */
  protected get lostCount(): number {
    return this.#sender.lostCount
  }

  /** The document; undefined before the server said what there is. */
  get doc(): LocalDocument | undefined {
    return this.#doc
  }

  get handle(): number {
    return this.#handle
  }

  /** Tells others in the document of oneself; empty: gone. */
  present(state: Uint8Array): void {
    if (this.#session !== undefined && this.#handle > 0) {
      this.#session.send({ kind: 'presence', handle: this.#handle, state })
    }
  }

  /** Sends a one-off event, if there is a connection to a server that takes events. `onEvent` gets the response. */
  broadcast(id: string, payload: Uint8Array): void {
    if (this.#handle > 0 && (this.#session?.welcome?.version ?? 0) >= protocolVersions.events) {
      this.#session?.send({ kind: 'broadcast', handle: this.#handle, id, payload })
    }
  }

  /** What to ask for over a new connection. */
  request(number: number, storeId: string, version = 0): Subscribe {
    const { id, type, actor, windowBytes = WINDOW_BYTES } = this.options
    return {
      kind: 'subscribe',
      request: number,
      id,
      type,
      actor: actor.id,
      window: windowBytes,
      from: this.#from(storeId, version),
      resume: this.#receiver.resume,
    }
  }

  #from(storeId: string, version: number): From {
    const position = this.#log.at(storeId)
    if (this.#doc === undefined) {
      if (position === undefined) this.#partial.take()
      return position ?? { by: 'nothing' }
    }
    const entries = [...(this.options.stored?.version() ?? this.#doc.version()).entries()]
    if (entries.length > vectorEntriesMax) return position ?? { by: 'nothing' }
    if (position !== undefined) return version >= protocolVersions.comparing ? { ...position, entries } : position
    const owns = version >= protocolVersions.owning ? this.options.stored?.owns?.() : undefined
    return { by: 'vector', incarnation: this.#doc.incarnation, entries, owns }
  }

  /** The server follows. Answers false when it has to be asked again, for all of the document. */
  begin(session: DocumentSession, frame: Subscribed): boolean {
    if (!this.#partial.isEmpty && frame.incarnation !== this.position?.incarnation) {
      // What has arrived belongs to another incarnation.
      this.#partial.take()
      this.#log.forget()
      return false
    }
    // Positions say nothing of what was lost.
    if (this.#doc !== undefined && this.#log.wentBack(session.storeId, frame.version)) return false
    this.#session = session
    this.#handle = frame.handle
    // Servers of an earlier version do not say it.
    if (!session.shortens) this.#events.onAccess?.(everythingAllowed)
    this.#incarnationThere = frame.incarnation
    this.#known = frame
    this.#receiver.begin(frame.window)
    this.#sender.begin(session, frame.handle)
    if (this.#doc !== undefined && frame.incarnation !== '' && frame.incarnation !== this.#doc.incarnation) {
      this.#isLost = frame.isLacking === true || this.#log.isLacking
      this.fail('incarnation_mismatch', 'the server has another incarnation of this document')
      return true
    }
    if (frame.incarnation === '' && this.#doc === undefined) {
      this.#doc = this.options.make([])
    }
    if (this.#doc !== undefined) this.#greet(this.#doc)
    this.#log.isLacking = frame.isLacking === true && this.#recover()
    this.#sender.flush()
    return true
  }

  /** Brings back what the server has lost. Answers whether there is anything. */
  #recover(): boolean {
    const { stored } = this.options
    const snapshot = stored?.snapshot() ?? encodeHistory(stored?.history?.())
    if (snapshot === undefined || snapshot.length > recoveryBytesMax) return false
    this.#sender.recover(snapshot)
    return true
  }

  #recovered(): void {
    if (this.#session !== undefined) this.#log.recovered(this.#session.storeId)
    this.#tellPlace()
  }

  /** Whoever keeps the document would go on from a position that means nothing any more. */
  #tellPlace(): void {
    const isThere = this.#doc !== undefined && this.#incarnationThere !== ''
    if (isThere && this.#log.isUntold) this.#tellUpdate(encodeBundle([]))
  }

  #tellUpdate(payload: Uint8Array): void {
    const position = this.#log.tell()
    if (position !== undefined) this.#events.onUpdate?.(payload, position)
  }

  /** The server has said what it has of the own actor: what it lacks is sent again. */
  #greet(doc: LocalDocument): void {
    const { actor, pending } = this.options
    const { known } = this.#known
    const lost = compareHistory(doc, actor.id, pending(), this.#known)
    this.#sender.restart(lost === 'copied' ? [] : lost)
    for (const change of pending()) {
      if (change.state === 'made') continue
      change.state = change.actor === actor.id && change.last <= known ? 'sent' : 'written'
    }
    if (lost === 'copied') {
      this.fail('forked', 'the server has other changes of this actor: there is a copy of this storage')
    }
  }

  /** The connection has gone, or the document is not followed over it any more. */
  suspend(): void {
    this.#session = undefined
    this.#handle = 0
    this.#synced = false
    this.#sender.suspend()
    if (this.#state === 'live') this.#become('connecting')
  }

  update(frame: Pick<Update, 'version' | 'payload'>): void {
    const { version } = frame
    const payload = this.#receiver.restore(frame, this.#session?.packer)
    if (this.#doc === undefined) this.#gather(payload, version)
    else this.#attempt(() => this.#apply(payload, version))
  }

  /** One document that cannot be taken is no reason to be without the others. */
  #attempt(task: () => void): void {
    try {
      task()
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
      this.fail(refusalOf(error), error.message)
    }
  }

  #apply(payload: Uint8Array, version: number): void {
    const { waiting = 0 } = this.#doc?.apply(payload) ?? {}
    const before = this.position?.version
    // Something on the way has lost an update. Over another connection all comes again that came after the last one that was whole.
    if (waiting > 0 && before !== this.#lackingAt) {
      this.#lackingAt = before
      throw new SessionRefusal('missing_dependencies', 'an update follows others that did not arrive')
    }
    this.#advance(version)
    this.#tellUpdate(payload)
  }

  #gather(payload: Uint8Array, version: number): void {
    this.#advance(version)
    if (this.position !== undefined) this.#partial.add(payload, this.position)
  }

  /** All at once: own changes among them are what its actor made before, not somebody else under its name. */
  #load(): void {
    const parts = this.#partial.take()
    this.#doc = this.options.make(parts.map(({ payload }) => payload))
    this.#greet(this.#doc)
    for (const { payload, position } of parts) this.#events.onUpdate?.(payload, position)
    this.#log.tell()
  }

  #advance(version: number): void {
    const incarnation = this.#doc?.incarnation ?? this.#incarnationThere
    if (this.#session !== undefined && incarnation !== '') {
      this.#log.advance(this.#session.storeId, incarnation, version)
    }
  }

  chunk(frame: Chunk): void {
    const whole = this.#receiver.join(frame)
    if (whole === undefined) this.#events.onStatus?.()
    else this.update(whole)
  }

  /** How much of a large document is here, while it is under way. */
  get progress(): { readonly bytes: number; readonly total: number } | undefined {
    return this.#receiver.progress
  }

  /** Counts what was taken, and lets the server send more when half of the window is used. */
  taken(size: number): void {
    const bytes = this.#receiver.taken(size)
    if (bytes !== undefined) this.#session?.send({ kind: 'credit', handle: this.#handle, bytes })
  }

  synced(version: number): void {
    if (!this.#partial.isEmpty) this.#attempt(() => this.#load())
    this.#advance(version)
    this.#tellPlace()
    this.#synced = true
    // Not before all that the server has is here: only the changes themselves show whether a copy of this storage made them.
    if (this.followable && this.#refusal?.code !== 'forked') this.#events.onKnown?.(this.#known.known)
    if (this.#refusal === undefined) this.#become('live')
  }

  /** The server said what may be done here. */
  permitted({ role, fields, reason, lacking }: AccessState): void {
    this.#events.onAccess?.({ role, fields, reason, lacking })
  }

  peers(peers: Peers['peers']): void {
    this.#events.onPeers?.(peers)
  }

  event(frame: EventFrame): void {
    this.#events.onEvent?.(frame)
  }

  /** The server said whose changes are. */
  named(authors: readonly AuthorName[]): void {
    this.#events.onAuthors?.(authors)
  }

  acknowledged(batch: number): void {
    this.#tellStored(this.#sender.acknowledged(batch))
    if (this.#log.isLacking && !this.#sender.isRecovering) this.#recovered()
    this.#sender.flush()
    this.#events.onStatus?.()
  }

  refused(frame: Refused): void {
    const { code, message, retryAfterMs } = frame
    this.#events.onServerTime?.(frame.serverMicros)
    const { stored, isRecovery } = this.#sender.refused(frame)
    this.#tellStored(stored)
    if (isRecovery) {
      // Others may bring it back. What was changed here is looked at by itself.
      this.#events.onUnwelcome?.()
      this.#recovered()
      this.#sender.flush()
      return
    }
    if (retryAfterMs === 0) {
      this.fail(code as RefusalCode, message)
      this.#sendsOnly = true
      return
    }
    this.#sender.hold(retryAfterMs)
    this.#events.onHeld?.(new SessionRefusal(code as RefusalCode, message, { retryAfterMs }))
  }

  /** The server does not take this document, or a change of it. What is here stays. */
  fail(code: RefusalCode, message: string): void {
    this.#sendsOnly = false
    this.#refusal = new SessionRefusal(code, message)
    this.#state = 'refused'
    // Also when something was refused before: it is another refusal.
    this.#events.onStatus?.()
  }

  #tellStored(changes: readonly Outgoing[]): void {
    if (changes.length > 0) this.#events.onStored?.(changes)
  }

  #become(state: FollowState): void {
    if (this.#state === state) return
    this.#state = state
    this.#events.onStatus?.()
  }
}
