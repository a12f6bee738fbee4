/** Tells one client which documents it may open, and what changes in that. */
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
  /** The client as it is at the moment. */
  readonly principal: () => Principal | undefined
  readonly tell: TellDocuments
  readonly documentsMax: number
  readonly release: () => void
  /** Lets other work run. */
  readonly pause: () => Promise<void>
}

/** Documents that are looked at before other work gets its turn. */
const AT_ONCE = 2_000

export class DocumentList implements HostedList {
  readonly #options: DocumentListOptions
  readonly #unwatch: () => void
  /** The roles that the client knows of. */
  readonly #told = new Map<string, Role>()
  /** Documents to look at again. */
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

  /** One run at a time, so that the client hears the last answer last. */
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

  /** What the client does not know yet of the documents that have changed. */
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
        const message = `you may open more than ${documentsMax} documents: page through GET /v1/docs`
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
