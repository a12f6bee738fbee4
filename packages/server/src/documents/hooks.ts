/** Hooks that let optional server features take part in reading and writing documents. */

import type { Doc } from '@joinery/core'
import type {
  DamagedRecordError,
  DocumentHead,
  DocumentKey,
  LogEntry,
  SessionRefusal,
  StoredUse,
  Verdict,
} from '@joinery/sync'
import type { Caller } from '../types.ts'
import type { Declared, EditCheck } from './declared.ts'
import type { Excess } from './excess.ts'
import type { KeptVersions } from './kept-versions.ts'
import type { LoadGuard } from './load-guard.ts'
import type { Losses } from './losses.ts'

type MaybePromise<T> = T | Promise<T>

/** Events that follow a write or read. A hook that throws is reported as a warning, and cannot fail the write. */
interface Notifications {
  /** Changes were stored, from an HTTP request or a session. */
  afterCommit: [head: DocumentHead, entries: readonly LogEntry[], door: 'http' | 'session']
  /** A batch of changes from a session was acknowledged. Its first `verdict.accepted` changes are stored. */
  afterBatch: [key: DocumentKey, changes: readonly Uint8Array[], verdict: Verdict, receivedMs: number]
  /** Other servers' changes since version `after` were relayed to clients. `entries` is set if the log was read. */
  afterRelay: [key: DocumentKey, after: number, entries?: readonly LogEntry[]]
  /** A tenant's stored data grew, or shrank if the numbers are negative. */
  afterResize: [tenant: string, change: StoredUse]
  /** An attempt to commit has ended, successfully or not. It may have stored nothing. */
  afterAttempt: [key: DocumentKey]
  /** The log of one of the tenant's documents was compacted. */
  afterCompaction: [tenant: string]
  /** A read has found a damaged record. */
  afterDamagedRead: [error: DamagedRecordError]
  /** A damaged document was rebuilt. */
  afterRepair: [head: DocumentHead]
  /** A request to this server deleted a document, regardless of which server committed the deletion. */
  afterRemove: [key: DocumentKey]
}

type Listeners = { readonly [Name in keyof Notifications]?: (...args: Notifications[Name]) => void }

/** A change or snapshot from a client. */
export interface Incoming {
  /** The root fields that it writes. */
  readonly fields: readonly { readonly name: string }[]
  /** Whether it is a snapshot that restores changes which the server has lost. */
  readonly isRecovery: boolean
}

/** The hooks of the one feature that knows the schemas of documents. */
interface SchemaHooks {
  /** Returns the schema that applies to a document, if any. */
  declared(key: DocumentKey, doc: Doc): Declared | undefined
  /** Returns what a request appends to the incarnation of a new document. */
  incarnationSuffix(key: DocumentKey): string | undefined
  /** Brings a document up to its schema, if the server can. Runs before operations that name no version. */
  migrate(caller: Caller, id: string): Promise<void> | undefined
  /** Runs before an edit of root fields. */
  checkEdit(key: DocumentKey, doc: Doc, door: 'http' | 'session'): EditCheck | undefined
}

export interface DocumentHooks extends Listeners {
  /** Supplies the types and constraints of documents. */
  readonly schemas?: SchemaHooks
  /** Runs before a request reads a document's value, and before and after it edits the value. Throws to refuse. */
  checkContent?(doc: Doc): void
  /** Runs before a client's change or snapshot is applied. Throws `SessionRefusal` to refuse. */
  beforeApply?(doc: Doc, incoming: Incoming): void
  /** Runs within the change that records a new or revoked grant. */
  withGrant?(doc: Doc): void
  /** Returns what the feature stores about a person, as additional members of the response to a lookup. */
  personalData?(tenant: string, who: string): Promise<object>
  /** Deletes what the feature stores about a person. */
  erasePerson?(tenant: string, who: string): Promise<void>
  /** May refuse a session's changes before they are queued. `changes` is the number of changes. */
  beforeQueue?(key: DocumentKey, changes: number): SessionRefusal | undefined
  /** Returns the limit that storing `more` would exceed, if any. If `id` is given, `afterAttempt` is called later. */
  beforeCommit?(tenant: string, more: StoredUse, id?: string): MaybePromise<Excess | undefined>
  /** Returns the root fields whose values are stored with the head of a document. */
  listedFields?(key: DocumentKey): readonly string[]
  /** Whether the feature consumes a tenant's log. If so, compaction keeps the last entry of each document. */
  followsLog?(tenant: string): boolean
  /** Queries the store for all tenants whose logs the feature consumes, including any just added by other servers. */
  followedLogs?(): Promise<ReadonlySet<string>>
  /** Gives access to the versions that the feature keeps beyond log compaction. */
  readonly keptVersions?: KeptVersions
  /** Limits the size of documents. */
  readonly loadGuard?: LoadGuard
  /** Recognizes what the store has lost, and lets clients bring it back. */
  readonly losses?: Losses
  /** Runs regularly, while idle documents are dropped from memory. */
  sweep?(): void
  /** Cancels timers when the service begins to drain. */
  stop?(): void
  /** Finishes background work after the last commit. May be called more than once. */
  close?(): Promise<unknown>
}

/** Calls the hooks of all features in the order in which they were added. The first refusal wins. */
export class Hooks {
  loadGuard: LoadGuard | undefined
  losses: Losses | undefined
  schemas: SchemaHooks | undefined
  readonly #all: DocumentHooks[] = []
  readonly #onWarning: ((message: string, cause: unknown) => void) | undefined

  constructor(onWarning: ((message: string, cause: unknown) => void) | undefined) {
    this.#onWarning = onWarning
  }

  add(hooks: DocumentHooks): void {
    this.#all.push(hooks)
    this.loadGuard ??= hooks.loadGuard
    this.losses ??= hooks.losses
    this.schemas ??= hooks.schemas
  }

  get keptVersions(): KeptVersions | undefined {
    return this.#all.find((hooks) => hooks.keptVersions)?.keptVersions
  }

  notify<Name extends keyof Notifications>(name: Name, ...args: Notifications[Name]): void {
    for (const listeners of this.#all as readonly Listeners[]) {
      try {
        listeners[name]?.(...args)
      } catch (error) {
        this.#onWarning?.(`the ${name} hook of a feature failed`, error)
      }
    }
  }

  checkContent(doc: Doc): void {
    for (const hooks of this.#all) hooks.checkContent?.(doc)
  }

  beforeApply(doc: Doc, incoming: Incoming): void {
    for (const hooks of this.#all) hooks.beforeApply?.(doc, incoming)
  }

  withGrant(doc: Doc): void {
    for (const hooks of this.#all) hooks.withGrant?.(doc)
  }

  async personalData(tenant: string, who: string): Promise<object> {
    return Object.assign({}, ...(await Promise.all(this.#all.map((hooks) => hooks.personalData?.(tenant, who)))))
  }

  async erasePerson(tenant: string, who: string): Promise<void> {
    for (const hooks of this.#all) await hooks.erasePerson?.(tenant, who)
  }

  beforeQueue(key: DocumentKey, changes: number): SessionRefusal | undefined {
    let refusal: SessionRefusal | undefined
    for (const hooks of this.#all) refusal ??= hooks.beforeQueue?.(key, changes)
    return refusal
  }

  /** Returns a promise only if a hook does, so that most commits do not wait. */
  beforeCommit(tenant: string, more: StoredUse, id?: string): MaybePromise<Excess | undefined> {
    let excess: MaybePromise<Excess | undefined>
    for (const hooks of this.#all) {
      if (excess instanceof Promise) excess = excess.then((found) => found ?? hooks.beforeCommit?.(tenant, more, id))
      else excess ??= hooks.beforeCommit?.(tenant, more, id)
    }
    return excess
  }

  listedFields(key: DocumentKey): readonly string[] {
    const fields: string[] = []
    for (const hooks of this.#all) if (hooks.listedFields) fields.push(...hooks.listedFields(key))
    return fields
  }

  followsLog(tenant: string): boolean {
    return this.#all.some((hooks) => hooks.followsLog?.(tenant))
  }

  async followedLogs(): Promise<ReadonlySet<string>> {
    const followed = await Promise.all(this.#all.map((hooks) => hooks.followedLogs?.() ?? []))
    return new Set(followed.flatMap((tenants) => [...tenants]))
  }

  sweep(): void {
    for (const hooks of this.#all) hooks.sweep?.()
  }

  stop(): void {
    for (const hooks of this.#all) hooks.stop?.()
  }

  async close(): Promise<void> {
    await Promise.all(this.#all.map((hooks) => hooks.close?.()))
  }
}
