/**
 * Offers a restored server the stored documents of a collection. Opening a document does that too, but people open
 * documents from lists, and the server no longer lists those that it has lost.
 */
import { standInSchema } from '@joinery/core/internal'
import type { ClientParts } from '../client/parts.ts'
import { hookOf } from '../common/features.ts'
import { type ClientContext, ofPresentPerson } from '../document/context.ts'
import { mayWrite } from '../local/may-write.ts'
import { documentOf, recordPrefix } from '../local/record-listing.ts'
import { readRecord } from '../local/records.ts'
import { storeCode, usableStorage } from '../local/storage-error.ts'
import { outboxOf } from '../outbox/outbox.ts'

/** The server does not say that it will not take a copy back, so each document gets this long. */
const OFFER_MS_MAX = 30_000

/** Starts a pass for each connection and user, for as long as the client lives. */
export function returnLostDocuments(parts: ClientParts, prefix: string): void {
  // Without the feature `recovery`, a client sends nothing that the server has lost.
  if (!hookOf(parts.features, 'restorer') || !parts.context.hasStorage) return
  let pass: Pass | undefined
  const onConnection = (): void => {
    if (pass?.isCurrent) return
    void pass?.stop()
    pass = parts.context.session.online && !parts.closed ? new Pass(parts, prefix) : undefined
  }
  parts.attach({ onConnection, close: async () => pass?.stop() })
  onConnection()
}

interface Stored {
  readonly id: string
  readonly type: string
}

class Pass {
  readonly #parts: ClientParts
  readonly #context: ClientContext
  readonly #welcome: ClientContext['session']['welcome']
  readonly #offered = new Set<string>()

  constructor(parts: ClientParts, prefix: string) {
    this.#parts = parts
    this.#context = ofPresentPerson(parts.context)
    this.#welcome = parts.context.session.welcome
    this.#offerAll(prefix).catch((error: unknown) => this.#warn(`the documents of "${prefix}"`, error))
  }

  get isCurrent(): boolean {
    const { session, turn } = this.#context
    return session.online && session.welcome === this.#welcome && !turn.isOver && !this.#parts.closed
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#offered].map((id) => outboxOf(this.#parts).background.cancel(id)))
  }

  async #offerAll(prefix: string): Promise<void> {
    const queue = await this.#fromOtherStores(prefix)
    const work = async (): Promise<void> => {
      for (let next = queue.shift(); next && this.isCurrent; next = queue.shift()) {
        const { id } = next
        await this.#offer(next).catch((error: unknown) => this.#warn(`"${id}"`, error))
      }
    }
    await Promise.all(Array.from({ length: this.#context.limits.sendingDocumentsMax }, work))
  }

  /** A restore gives the server's store a new id. Encrypted documents are compared by `encrypted/restore`. */
  async #fromOtherStores(prefix: string): Promise<Stored[]> {
    const { scope, session } = this.#context
    await outboxOf(this.#parts).loaded
    const storage = await usableStorage(this.#context)
    const records = (await storage?.store.values(recordPrefix(scope) + JSON.stringify(prefix).slice(0, -1))) ?? []
    return records.flatMap(({ name, value }) => {
      const id = documentOf(name)
      if (hookOf(this.#parts.features, 'fileCipher')?.(id)) return []
      try {
        const { storeId = session.storeId, type = 'doc' } = readRecord(value)
        return storeId === session.storeId ? [] : [{ id, type }]
      } catch (error) {
        this.#warn(`"${id}"`, error)
        return []
      }
    })
  }

  async #offer({ id, type }: Stored): Promise<void> {
    const [context, { background, entries }] = [this.#context, outboxOf(this.#parts)]
    const shape = {
      schema: standInSchema(),
      type,
      types: undefined,
      seed: undefined,
      schemaless: {},
    }
    // The outbox subscribes to the documents that have unsent edits.
    const isWanted = (): boolean => this.isCurrent && !entries.get(id)?.pending
    let cancelTimer: (() => void) | undefined
    try {
      await background.run({ ...shape, id, context }, isWanted, (replica, until) => {
        this.#offered.add(id)
        cancelTimer = context.host.setTimer(OFFER_MS_MAX, () => void background.cancel(id))
        const isAwaited = (): boolean => !!replica.access?.lacking && mayWrite(replica.access)
        return until(() => !this.isCurrent || replica.refusal || (replica.isLive && !isAwaited()))
      })
    } finally {
      cancelTimer?.()
      this.#offered.delete(id)
    }
  }

  /** The next connection tries again. */
  #warn(what: string, error: unknown): void {
    if (this.isCurrent && storeCode(error) !== 'STORE_CLOSED')
      console.warn(`Joinery: cannot compare ${what} with the server`, error)
  }
}
