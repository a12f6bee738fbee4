/** Stores the changes that other servers forward because this server is responsible for the document. */
import { type DocumentKey, SessionRefusal, type Verdict } from '@joinery/sync'
import { nameOf } from '../documents/document-name.ts'
import type { LiveDocument } from '../documents/live-document.ts'
import type { Submit } from '../documents/peers.ts'
import type { DocumentRegistry } from '../documents/registry.ts'
import type { ChangesAnswer, ChangesCall, RemoteSource } from './message.ts'
import { RefCounted } from './ref-counted.ts'

/** Represents a session on another server. */
export class Guest {
  readonly source: RemoteSource

  constructor(source: RemoteSource) {
    this.source = source
  }
}

export interface GuestChangesOptions {
  readonly registry: () => Pick<DocumentRegistry, 'live' | 'locked' | 'find' | 'host'>
  /** Returns the function that stores a document's changes on this server. */
  readonly storing: (document: LiveDocument) => Submit
  readonly soon: (task: () => void) => void
}

/** Whether a refusal is a failure of this server, in which case the sender should store the changes itself. */
const isOwnFailure = ({ code }: SessionRefusal): boolean =>
  code === 'shutting_down' || code === 'unavailable' || code === 'internal'

export class GuestChanges {
  readonly #options: GuestChangesOptions
  readonly #opening = new Map<string, Promise<LiveDocument>>()
  readonly #guests = new RefCounted((name: string) => new Guest(JSON.parse(name) as RemoteSource))

  constructor(options: GuestChangesOptions) {
    this.#options = options
  }

  /** Stores a forwarded batch, preserving the order per document. Rejects if this server cannot store it. */
  async store(
    server: string,
    { tenant, id, type, principal, source }: ChangesCall,
    payload: Uint8Array,
  ): Promise<ChangesAnswer> {
    const document = await this.#open({ tenant, id })
    document.retain()
    const name = JSON.stringify([server, source])
    const guest = this.#guests.take(name)
    try {
      const submission = { principal, source: guest, type, payload, mayRecover: false }
      return answerOf(await this.#options.storing(document)(submission))
    } finally {
      this.#guests.release(name)
      document.release()
    }
  }

  #open(key: DocumentKey): Promise<LiveDocument> {
    const name = nameOf(key)
    const registry = this.#options.registry()
    const opening = this.#opening.get(name)
    if (opening !== undefined) return opening
    const live = registry.live(key)
    if (live !== undefined) return Promise.resolve(live)
    const opened = registry.locked(key, async () => registry.host(key, (await registry.find(key))?.head))
    this.#opening.set(name, opened)
    opened.then(
      (document) => {
        this.#opening.delete(name)
        // Defer the release until all callers that await the document have retained it.
        this.#options.soon(() => document.release())
      },
      () => {
        // Only clean up here: the caller gets the error from `opened`.
        this.#opening.delete(name)
      },
    )
    return opened
  }
}

function answerOf({ accepted, version, refusal }: Verdict): ChangesAnswer {
  if (refusal === undefined) return { accepted, version }
  if (!(refusal instanceof SessionRefusal) || isOwnFailure(refusal)) throw refusal
  const { code, message, retryAfterMs } = refusal
  return { accepted, version, refusal: { code, message, retryAfterMs } }
}

/** Converts another server's response to a `Verdict`. */
export function verdictOf({ accepted, version, refusal }: ChangesAnswer): Verdict {
  if (refusal === undefined) return { accepted, version }
  const { code, message, retryAfterMs } = refusal
  return { accepted, version, refusal: new SessionRefusal(code, message, { retryAfterMs }) }
}
