/** Manages the live document lists sent to clients, and the per-tenant document indexes behind them. */
import {
  type DocumentHead,
  type DocumentKey,
  type HostedList,
  type Principal,
  SessionRefusal,
  type TellDocuments,
} from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import { labelOf, nameOf } from '../../documents/document-name.ts'
import { Directory } from './directory.ts'
import { DocumentList } from './document-list.ts'

export interface DirectoriesOptions
  extends Pick<ServiceParts, 'store' | 'mutex' | 'permissions' | 'limits' | 'gate' | 'scheduler' | 'onWarning'> {}

const RETRY_MS = 1_000

export class Directories {
  readonly #options: DirectoriesOptions
  /** By tenant, then by prefix. */
  readonly #tenants = new Map<string, Map<string, Directory>>()
  readonly #lists = new Map<DocumentList, string>()
  readonly #unwatch: readonly (() => void)[]
  /** Documents being reread after another server's commit. `again` means that a further commit arrived meanwhile. */
  readonly #looking = new Map<string, 'once' | 'again'>()
  /** Cancel functions for scheduled retries of failed reads, keyed by document name or directory. */
  readonly #retries = new Map<string | Directory, () => void>()
  #isStopped = false

  constructor(options: DirectoriesOptions) {
    const { store, permissions } = options
    this.#options = options
    this.#unwatch = [
      permissions.rules.watch((tenant) => this.review(tenant)),
      store.watch?.((event) => (event.type === 'commit' ? void this.#look(event.key) : this.#reload())) ?? (() => {}),
    ]
  }

  /** Starts sending a client the live list of documents that it may open. */
  list(tenant: string, principal: () => Principal | undefined, tell: TellDocuments): HostedList {
    const { permissions, gate, scheduler, limits } = this.#options
    const directory = this.of(tenant)
    const list: DocumentList = new DocumentList({
      directory,
      permissions,
      gate,
      principal,
      tell,
      documentsMax: limits.listedDocumentsMax,
      pause: () => new Promise((resolve) => void scheduler.after(0, resolve)),
      release: () => {
        this.#lists.delete(list)
        this.release(tenant, directory)
      },
    })
    this.#lists.set(list, tenant)
    return list
  }

  /** Returns the directory of a tenant's documents with an id prefix. The caller must `release` it after use. */
  of(tenant: string, prefix = ''): Directory {
    const { store, limits } = this.#options
    const all = this.#tenants.get(tenant) ?? new Map<string, Directory>()
    const directory =
      all.get(prefix) ?? new Directory({ store, tenant, prefix, documentsMax: limits.directoryDocumentsMax })
    this.#tenants.set(tenant, all.set(prefix, directory))
    return directory
  }

  /** Discards a directory if it has no watchers. */
  release(tenant: string, directory: Directory): void {
    const all = this.#tenants.get(tenant)
    if (directory.isWatched || all === undefined) return
    for (const [prefix, each] of all) if (each === directory) all.delete(prefix)
    if (all.size === 0) this.#tenants.delete(tenant)
  }

  /** Updates the tenant's directories after a commit. */
  note(head: DocumentHead): void {
    for (const directory of this.#tenants.get(head.key.tenant)?.values() ?? []) directory.note(head)
  }

  /** Rechecks access for open lists after a permission change outside any document, such as a new rule. */
  review(tenant?: string): void {
    for (const [list, of] of [...this.#lists]) if (tenant === undefined || tenant === of) list.review()
  }

  async #look(key: DocumentKey): Promise<void> {
    const { store, mutex } = this.#options
    const name = nameOf(key)
    if (!this.#tenants.has(key.tenant)) return
    if (this.#looking.has(name)) {
      this.#looking.set(name, 'again')
      return
    }
    do {
      this.#looking.set(name, 'once')
      // Hold the document's lock, so that this read cannot be applied out of order with a local commit.
      await mutex.run(name, async () => {
        const head = await store.head(key).catch((error: unknown) => {
          this.#options.onWarning?.(`lists could not be brought up to date with ${labelOf(key)}`, error)
          this.#retry(name, () => void this.#look(key))
          return undefined
        })
        if (head !== undefined) this.note(head)
      })
    } while (this.#looking.get(name) === 'again')
    this.#looking.delete(name)
  }

  /** Reloads all directories after notifications from other servers were lost. */
  #reload(): void {
    for (const [tenant, all] of this.#tenants) for (const directory of all.values()) this.#reloadOne(tenant, directory)
  }

  #reloadOne(tenant: string, directory: Directory): void {
    directory.reload((error) => {
      this.#options.onWarning?.(`lists of the tenant ${JSON.stringify(tenant)} could not be brought up to date`, error)
      // A `SessionRefusal` means that the tenant has too many documents, so retrying would not help.
      if (error instanceof SessionRefusal) return
      this.#retry(directory, () => directory.isWatched && this.#reloadOne(tenant, directory))
    })
  }

  /** Retries a failed read. Until it succeeds, lists may show a document to people who have lost access. */
  #retry(what: string | Directory, read: () => void): void {
    if (this.#isStopped || this.#retries.has(what)) return
    const cancel = this.#options.scheduler.after(RETRY_MS, () => {
      this.#retries.delete(what)
      read()
    })
    this.#retries.set(what, cancel)
  }

  stop(): void {
    this.#isStopped = true
    for (const cancel of this.#retries.values()) cancel()
    for (const unwatch of this.#unwatch) unwatch()
    for (const list of [...this.#lists.keys()]) list.stop()
  }
}
