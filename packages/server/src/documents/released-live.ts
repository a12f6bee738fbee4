/**
 * A compatibility layer for `DocumentService.live`, whose published type exposed internal members. They keep working
 * for existing callers; new code should use `SessionDocuments`.
 */
import type { DocumentHead, DocumentKey, LogEntry, Store, Submission } from '@joinery/sync'
import { type Judgement, judge } from '../policy/judge.ts'
import type { LiveDocument } from './live-document.ts'
import { LiveDocuments, type LiveDocumentsOptions } from './live-documents.ts'
import type { FoundDocument, LoadedDocument } from './loaded-document.ts'
import { readBundle, readStoredState, type StoredState } from './stored-state.ts'

interface ReleasedOptions extends LiveDocumentsOptions {
  readonly store: Store
}

interface ReleasedOutcome {
  readonly kind: 'begin' | 'append' | 'end'
  readonly sources?: readonly object[]
}

/** @deprecated Use `SessionDocuments`. */
export class ReleasedLiveDocuments extends LiveDocuments {
  readonly #options: ReleasedOptions

  constructor(options: ReleasedOptions) {
    super(options)
    this.#options = options
  }

  get storeId(): string {
    return this.#options.store.identity.storeId
  }

  judge(key: DocumentKey, submission: Submission, changes: readonly Uint8Array[]): Judgement | Promise<Judgement> {
    return judge(this.#options.gate, key, { submission, changes })
  }

  sweep(): void {
    this.#options.transfers.sweep()
  }

  has(key: DocumentKey): boolean {
    return this.#options.registry.live(key) !== undefined
  }

  keys(): DocumentKey[] {
    return this.#options.registry.keys().filter((key) => this.has(key))
  }

  jump(key: DocumentKey, head: DocumentHead | undefined): void {
    if (head !== undefined) this.#options.registry.live(key)?.jump(head)
  }

  follow({ head }: LoadedDocument): LiveDocument {
    return this.#options.registry.follow(head.key, head)
  }

  publish(head: DocumentHead, { kind, sources }: ReleasedOutcome, stored: readonly LogEntry[]): void {
    this.#options.registry.live(head.key)?.publish({ ...head, deleted: kind === 'end' }, stored, sources)
  }

  find<A>(key: DocumentKey, task: (found: FoundDocument | undefined) => Promise<A> | A): Promise<A> {
    const { registry } = this.#options
    return registry.locked(key, async () => task(await registry.find(key)))
  }

  storedState(head: DocumentHead): Promise<StoredState | undefined> {
    return readStoredState(this.#options.store, head)
  }

  bundleSince(head: DocumentHead, version: number): Promise<Uint8Array | undefined> {
    return readBundle(this.#options.store, head, { after: version, changesMax: this.limits.updateChangesMax })
  }

  /** Waits until all submitted changes have been stored. */
  async submit(document: LiveDocument): Promise<void> {
    await document.settled()
    await this.#options.registry.locked(document.key, async () => {})
  }
}
