/**
 * Lets a document continue under its actor after a restart, which keeps version vectors as short as in plain ones. The
 * envelopes cannot prove that this is safe, because the server may have dropped the last ones.
 */
import type { ActorId, SchemaDoc } from '@joinery/core'
import type { Keyring } from '../identity/keyring.ts'

type Doc = Pick<SchemaDoc, 'actor' | 'known'>

export interface LastDot {
  readonly actor: ActorId
  readonly counter: number
}

const lastDotOf = (doc: Doc): LastDot => ({ actor: doc.actor.id, counter: doc.known(doc.actor.id) })

export class ActorRecord {
  readonly #keyring: Keyring
  readonly #name: string
  #saved: { readonly carrier: LastDot; readonly plaintext: LastDot } | undefined

  constructor(keyring: Keyring, document: string) {
    this.#keyring = keyring
    this.#name = `actor/${document}`
  }

  async load(): Promise<void> {
    this.#saved = await this.#keyring.device?.vault.read(this.#name)
  }

  /** Returns the document's last dot if the carrier's actor, which only one tab has, has written nothing since. */
  lastDot(carrier: Doc): LastDot | undefined {
    const [now, saved] = [lastDotOf(carrier), this.#saved]
    return saved?.carrier.actor === now.actor && saved.carrier.counter === now.counter ? saved.plaintext : undefined
  }

  async save(carrier: Doc, plaintext: Doc): Promise<void> {
    if (this.lastDot(carrier) || lastDotOf(plaintext).counter === 0) return
    this.#saved = { carrier: lastDotOf(carrier), plaintext: lastDotOf(plaintext) }
    await this.#keyring.device?.vault.write(this.#name, this.#saved)
  }
}
