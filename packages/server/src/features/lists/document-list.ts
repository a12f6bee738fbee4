/** Sends one client the list of documents that it may open, followed by updates to that list. */
import {
  type HostedList,
  type ListedDocument,
  type Principal,
  type Role,
  SessionRefusal,
  type TellDocuments,
} from '@joinery/sync'
import { type ReadableOptions, readable } from './readable.ts'

export interface DocumentListOptions extends Omit<ReadableOptions, 'door'> {
  /** Returns the client's current principal. */
  readonly principal: () => Principal | undefined
  readonly tell: TellDocuments
  readonly documentsMax: number
  readonly release: () => void
  /** Yields to the event loop. */
  readonly pause: () => Promise<void>
}

/** The number of documents checked before yielding to the event loop. */
const AT_ONCE = 2_000

export class DocumentList implements HostedList {
  readonly #options: DocumentListOptions
  readonly #unwatch: () => void
  /** The role last sent to the client for each document. */
  readonly #told = new Map<string, Role>()
  /** Documents that need to be rechecked. */
  readonly #changed = new Set<string>()
  #isLoaded = false
  #isRunning = false
  #isFirst = true
  #hasStopped = false

  constructor(options: DocumentListOptions) {
    this.#options = options
    this.#unwatch = options.directory.watch((id, isListing) => {
      if (isListing) return
      this.#changed.add(id)
      if (this.#isLoaded) void this.#run()
    })
    this.review()
  }

  review(): void {
    const { directory, permissions, principal } = this.#options
    void directory.loaded.then(
      () => {
        this.#isLoaded = true
        const who = principal()
        const ids = who === undefined ? [] : directory.within(permissions.reachOf(who))
        for (const id of [...ids, ...this.#told.keys()]) this.#changed.add(id)
        return this.#run()
      },
      (error: unknown) => this.#refuse(error),
    )
  }

  #refuse(error: unknown): void {
    if (this.#hasStopped) return
    const refusal = error instanceof SessionRefusal ? error.message : 'the documents cannot be listed right now'
    this.#options.tell({ isFirst: true, documents: [], refusal })
    this.stop()
  }

  /** Sends pending updates. Runs never overlap, so the client receives updates in order. */
  async #run(): Promise<void> {
    if (this.#isRunning) return
    this.#isRunning = true
    do {
      const news = await this.#news()
      if (this.#hasStopped) break
      if (news.length === 0 && !this.#isFirst) continue
      this.#options.tell({ isFirst: this.#isFirst, documents: news, refusal: '' })
      this.#isFirst = false
    } while (this.#changed.size > 0)
    this.#isRunning = false
  }

  /** Rechecks the changed documents, and returns those whose role differs from the one last sent. */
  async #news(): Promise<readonly ListedDocument[]> {
    const { documentsMax, pause } = this.#options
    const news: ListedDocument[] = []
    while (this.#changed.size > 0 && !this.#hasStopped) {
      const ids = [...this.#changed].slice(0, AT_ONCE)
      for (const id of ids) this.#changed.delete(id)
      for (const document of await this.#look(ids)) {
        const { id, role } = document
        if (role === (this.#told.get(id) ?? 'none')) continue
        if (role === 'none') this.#told.delete(id)
        else this.#told.set(id, role)
        news.push(document)
      }
      if (this.#told.size > documentsMax) {
        const message = `the list exceeds the limit of ${documentsMax} documents: use GET /v1/docs`
        this.#refuse(new SessionRefusal('payload_too_large', message))
      } else if (this.#changed.size > 0) await pause()
    }
    return news
  }

  async #look(ids: readonly string[]): Promise<readonly ListedDocument[]> {
    const who = this.#options.principal()
    if (who === undefined) return []
    return readable(who, ids, { ...this.#options, door: 'session', known: (id) => this.#told.get(id) ?? 'none' })
  }

  stop(): void {
    if (this.#hasStopped) return
    this.#hasStopped = true
    this.#unwatch()
    this.#options.release()
  }
}
