/** A live list of the documents that the client's user may open, updated as access is granted and revoked. */

import { facadeOf } from '@joinery/http-client/internal'
import type { Listed, ListedDocument, Role } from '@joinery/sync'
import { type ClientParts, partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { Watched } from '../common/listeners.ts'
import type { Turn } from '../connection/device-user.ts'
import { sharedName } from '../local/records.ts'
import { usableStorage } from '../local/storage-error.ts'

/** A document that the user may open. */
export interface SharedDocument {
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** The document type: `doc` for documents that the client opens with a schema. */
  readonly type: string
  /** The user's role in the document. */
  readonly role: Role
}

/** The live list of all documents that the user may open. */
export interface SharedDocuments {
  /** The documents, sorted by id and cached for offline use. Each update produces a new array. */
  readonly list: readonly SharedDocument[]
  /** Whether the server is currently sending updates for the list. */
  readonly isLive: boolean
  /** The reason why the server refused the list, for example that the tenant has too many documents. */
  readonly refusal: string | undefined
  /** Calls `listener` when `list`, `isLive` or `refusal` changes. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
}

const lists = new WeakMap<ClientParts, SharedDocuments>()

/**
 * Returns a live list of the documents that the user may open. The first call subscribes to it. From then on, open
 * documents that were denied resume syncing as soon as the user is granted access. Throws `CLIENT_ARGUMENT`.
 */
export function sharedDocuments(client: Client): SharedDocuments {
  const parts = partsOf(client)
  const list = lists.get(parts) ?? facadeOf(new SharedList(client, parts), ['list', 'isLive', 'refusal', 'subscribe'])
  lists.set(parts, list)
  return list
}

interface State {
  readonly list: readonly SharedDocument[]
  readonly isLive: boolean
  readonly refusal: string | undefined
}

class SharedList implements SharedDocuments {
  readonly #parts: ClientParts
  readonly #watched: Watched<State>
  #documents = new Map<string, SharedDocument>()
  /** Entries received so far for an update whose last frame has not arrived. */
  #coming: ListedDocument[] = []
  /** Whether the incoming update replaces the whole list. */
  #isWhole = false
  #state: State = { list: [], isLive: false, refusal: undefined }
  /** The session on which the list was last requested. */
  #asked: string | undefined
  /** The sign-in period of the user who owns the list. */
  #turn: Turn

  constructor(client: Client, parts: ClientParts) {
    this.#parts = parts
    this.#turn = parts.context.turn
    this.#watched = new Watched(() => this.#state)
    parts.listed.add((listed) => this.#take(listed))
    client.onStatus(() => this.#ask())
    this.#resume().catch(() => {
      // Safe to ignore: the stored list is only a cache, and is rebuilt on the next connection.
    })
    this.#ask()
  }

  get list(): readonly SharedDocument[] {
    return this.#state.list
  }

  get isLive(): boolean {
    return this.#state.isLive
  }

  get refusal(): string | undefined {
    return this.#state.refusal
  }

  readonly subscribe = (listener: () => void): (() => void) => this.#watched.listen(listener)

  /** Requests the list once per connection. */
  #ask(): void {
    const { session, turn } = this.#parts.context
    const { welcome } = session
    if (turn !== this.#turn) {
      this.#turn = turn
      this.#documents = new Map()
      this.#set({ list: [], refusal: undefined })
    }
    if (welcome === undefined && this.#state.isLive) this.#set({ isLive: false })
    if (welcome?.session === this.#asked) return
    this.#asked = welcome?.session
    if (welcome) session.send({ kind: 'list' })
  }

  #take({ isFirst, isLast, documents, refusal }: Listed): void {
    if (isFirst) this.#coming = []
    this.#isWhole ||= isFirst
    this.#coming.push(...documents)
    if (!isLast) return
    if (refusal !== '') {
      this.#set({ isLive: false, refusal })
      return
    }
    if (this.#isWhole) this.#documents = new Map()
    this.#isWhole = false
    for (const { id, type, role } of this.#coming) {
      if (role === 'none') this.#documents.delete(id)
      else this.#documents.set(id, { id, type, role })
    }
    const readmitted = this.#coming.splice(0).filter(({ role }) => role !== 'none')
    this.#set({ list: this.#sorted(), isLive: true, refusal: undefined })
    void this.#keep()
    // Defer the call, because the session is in the middle of handling a frame.
    void Promise.resolve().then(() => {
      const { documents } = this.#parts
      for (const { id, access, refused } of documents.living) {
        if (access.role !== 'none' || documents.ending(id) || !readmitted.some((each) => each.id === id)) continue
        refused.retry().catch(() => {
          // Ignore a repeated refusal: `doc.refused` and `doc.status` report it.
        })
      }
    })
  }

  #sorted(): readonly SharedDocument[] {
    return [...this.#documents.values()].sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  #set(changes: Partial<State>): void {
    this.#state = { ...this.#state, ...changes }
    this.#watched.touch()
  }

  async #keep(): Promise<void> {
    const { context } = this.#parts
    const storage = await usableStorage(context)
    await storage?.store.setValue(sharedName(context.scope), JSON.stringify(this.#state.list)).catch(() => {
      // Safe to ignore: the stored list is only a cache, and is rebuilt on the next connection.
    })
  }

  async #resume(): Promise<void> {
    const { context } = this.#parts
    const storage = await usableStorage(context)
    const { scope } = context
    const text = await storage?.store.value(sharedName(scope))
    if (scope !== context.scope) return this.#resume()
    // Ignore the cache if the server's list has already arrived.
    if (text === undefined || this.#state.isLive) return
    for (const document of JSON.parse(text) as SharedDocument[]) this.#documents.set(document.id, document)
    this.#set({ list: this.#sorted() })
  }
}
