/** A document with subscribers. Holds their update feed, their presence and the inbox for their changes. */
import {
  AuthorBoard,
  type Budget,
  type CatchUp,
  type DocumentHead,
  type DocumentKey,
  Feed,
  type FeedsKept,
  type From,
  type HostedDocument,
  type LogEntry,
  PresenceBoard,
  SessionRefusal,
  type Store,
} from '@joinery/sync'
import type { AccessLease } from '../access/lease.ts'
import { documentAttributes } from './attributes.ts'
import { nameAuthors } from './author.ts'
import { CatchUps } from './catch-up.ts'
import { Inbox, type InboxOptions } from './inbox.ts'
import { LiveAccess } from './live-access.ts'
import type { FoundDocument } from './loaded-document.ts'
import { LackingCopies } from './lost-migrations.ts'
import type { Peers } from './peers.ts'
import { RecoveryTurn } from './recovery.ts'
import { asSessionRefusal } from './session-refusal.ts'
import type { TransferCache, Transfers } from './transfer-cache.ts'
import type { ValueStream } from './value-stream.ts'

export interface LiveDocumentOptions extends InboxOptions {
  readonly key: DocumentKey
  readonly handle: number
  readonly head: DocumentHead | undefined
  readonly store: Pick<Store, 'identity' | 'log' | 'snapshot'>
  readonly transfers: TransferCache
  /** The memory budget for presence, shared by all documents. */
  readonly presence: Budget
  /** The total size of the updates buffered by all feeds. */
  readonly feedsKept: FeedsKept
  readonly lease?: Pick<AccessLease, 'isValid'> | undefined
  readonly peers?: Pick<Peers, 'routed'> | undefined
  /** Runs a task under the document's lock, without loading the document. */
  readonly find: <A>(task: (found: FoundDocument | undefined) => Promise<A>) => Promise<A>
  /** Called when the document has no more subscribers and all its changes are stored. */
  readonly onIdle: (document: LiveDocument) => unknown
}

const NOTHING = new Uint8Array(0)

/** Refuses changes while the cached permissions are too old to trust. A client that stays connected resends them. */
async function withoutLease({ retryAfterMs }: InboxOptions['limits']): ReturnType<HostedDocument['submit']> {
  const refusal = new SessionRefusal('unavailable', 'the permissions could not be read', { retryAfterMs })
  return { accepted: 0, version: 0, refusal }
}

export class LiveDocument implements HostedDocument {
  readonly key: DocumentKey
  readonly handle: number
  readonly feed: Feed
  readonly presence: PresenceBoard
  readonly access: LiveAccess
  readonly authors: AuthorBoard = new AuthorBoard()
  readonly catchUps: CatchUps
  readonly recovery: RecoveryTurn = new RecoveryTurn()
  readonly lacking: LackingCopies = new LackingCopies()
  incarnation: string
  /** The stream of the document's values, created when the first client subscribes over HTTP. */
  values: ValueStream | undefined
  /** Submits a session's changes to the local inbox, or forwards them to another server. */
  readonly submit: HostedDocument['submit']
  readonly #inbox: Inbox
  readonly #transfers: Transfers
  readonly #options: Pick<LiveDocumentOptions, 'find' | 'onIdle' | 'limits' | 'hooks'>
  #users = 0

  constructor(options: LiveDocumentOptions) {
    const { key, handle, head, limits, scheduler, presence, feedsKept } = options
    this.key = key
    this.handle = handle
    this.incarnation = head === undefined || head.deleted ? '' : head.incarnation
    this.feed = new Feed(head?.version ?? 0, limits, (task) => scheduler.soon(task), feedsKept)
    this.access = new LiveAccess(key, head, options.permissions, this.recovery)
    this.presence = new PresenceBoard({ limits, scheduler, tenant: key.tenant, budget: presence })
    this.#transfers = options.transfers.of(key)
    this.catchUps = new CatchUps(options.store, this.#transfers, limits, (entries) =>
      nameAuthors(this.authors, entries),
    )
    this.#inbox = new Inbox(this, options)
    const store: HostedDocument['submit'] = (submission) => this.#inbox.submit(submission)
    const submit = options.peers?.routed(this, store) ?? store
    this.submit = (submission) => (options.lease?.isValid === false ? withoutLease(limits) : submit(submission))
    this.#options = options
  }

  /** The number of changes waiting to be stored. */
  get waiting(): number {
    return this.#inbox.waiting
  }

  /** Resolves when all currently queued batches have been stored or refused. */
  settled(): Promise<void> {
    return this.#inbox.settled()
  }

  get isLost(): boolean {
    return this.incarnation === '' && this.recovery.lostAuthors !== undefined
  }

  retain(): void {
    this.#users += 1
  }

  release(): void {
    this.#users -= 1
    if (this.#users > 0) return
    this.feed.close()
    this.#options.onIdle(this)
  }

  catchUp(from: From, resume: string | undefined): Promise<CatchUp> {
    const downloads = this.#options.hooks.loadGuard?.downloads
    const found = this.#catchUp(from, resume)
    return downloads ? found.then((catchUp) => downloads.begin(this.key, catchUp)) : found
  }

  #catchUp(from: From, resume: string | undefined): Promise<CatchUp> {
    const known = resume?.startsWith(`${this.incarnation}/`) ? this.catchUps.resumed(resume, from) : undefined
    if (known !== undefined) return Promise.resolve(known)
    return this.#options
      .find(async (found) => {
        // Flush, so that the client's next update starts exactly at this version.
        this.feed.flush()
        if (found !== undefined && !found.head.deleted) return this.catchUps.from(from, found)
        return { payload: NOTHING, version: found?.head.version ?? 0, transfer: '' }
      })
      .catch((error: unknown) => {
        throw asSessionRefusal(error, this.#options.limits)
      })
  }

  /** Broadcasts committed entries to subscribers. The caller must hold the document's lock. */
  publish(head: DocumentHead, stored: readonly LogEntry[], sources?: readonly (object | undefined)[]): void {
    const { version, incarnation, deleted } = head
    if (deleted) {
      this.#end(version)
      return
    }
    // Update access first, so that clients who lost read access do not receive these changes.
    this.access.update(head)
    this.incarnation = incarnation
    nameAuthors(this.authors, stored)
    if (this.feed.head !== version - stored.length || this.lacking.mayConflictWith(stored)) this.#skipTo(version)
    else this.feed.add(stored.map(({ change }, i) => ({ change, source: sources?.[i] })))
  }

  /** Advances the feed. If any client holds lost changes, all clients must resubscribe to check for conflicts. */
  #skipTo(version: number): void {
    if (!this.lacking.isEmpty) this.#resubscribe()
    this.feed.jump(version)
  }

  #resubscribe(): void {
    this.lacking.clear()
    this.feed.end('unavailable', 'the document may conflict with lost changes: subscribe again')
    this.values = undefined
  }

  #end(version: number): void {
    this.#transfers.forget(this.incarnation)
    this.incarnation = ''
    this.feed.end('deleted', 'the document was deleted')
    // The value stream ended with the feed. Clients of the next incarnation need a new stream.
    this.values = undefined
    this.feed.jump(version)
  }

  /** Handles a store rollback by making clients resubscribe, so that they resend the lost changes. */
  setBack(head: DocumentHead | undefined): void {
    this.catchUps.forget()
    this.incarnation = head === undefined || head.deleted ? '' : head.incarnation
    this.feed.end('unavailable', 'the store was rolled back: subscribe again')
    this.values = undefined
    this.access.update(head)
    this.feed.jump(head?.version ?? 0)
  }

  /** Moves to another version without publishing the intervening changes. The caller must hold the document's lock. */
  jump(head: DocumentHead): void {
    const { version, incarnation, deleted } = head
    if (!deleted) this.access.update(head)
    if (version === this.feed.head) return
    const { repairedAt, lossAt } = documentAttributes(head)
    // Subscribers may have changes that the repair has dropped.
    if (repairedAt !== undefined && repairedAt === lossAt && repairedAt >= this.feed.head) this.#resubscribe()
    if (this.incarnation !== '' && (deleted || incarnation !== this.incarnation)) this.#end(version)
    else this.#skipTo(version)
    this.incarnation = deleted ? '' : incarnation
  }

  /** Calls `jump` only if another server has recreated the document. Ordinary changes are relayed separately. */
  jumpToNext(head: DocumentHead): void {
    if (this.incarnation !== '' && head.incarnation !== this.incarnation && head.version > this.feed.head)
      this.jump(head)
  }
}
