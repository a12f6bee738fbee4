/** Issues signing keys with tickets, from which any server of the store can recover the key and its holder. */
import { createCipheriv, createDecipheriv, createHmac, randomBytes, timingSafeEqual } from 'node:crypto'
import { ownValuePrefix, type Principal, type Store } from '@joinery/sync'
import { type SigningKey, signatureBytes } from '@joinery/sync/internal'
import { tokenLifeMsMax } from '../../access/token-life.ts'
import { sha256 } from '../../sha256.ts'

export interface Holder {
  readonly principal: Principal
  /** The document. */
  readonly id: string
}

export interface Ticket extends Holder {
  readonly issuedAtMs: number
  verify(change: Uint8Array, signature: Uint8Array): boolean
}

const SECRETS = `${ownValuePrefix}tickets/secret/`
const REVOKED = `${ownValuePrefix}tickets/revoked/`
const CIPHER = 'aes-256-gcm'
const NONCE_BYTES = 12
const TAG_BYTES = 16

const hmac = (key: string | Uint8Array, data: string | Uint8Array) => createHmac('sha256', key).update(data).digest()

/** Clients choose their node ids, so these share 256 names per user and document. */
export function revocationName({ principal: { tenant, subject, node }, id }: Holder): string {
  return REVOKED + sha256('hex', JSON.stringify([tenant, id, subject, sha256('hex', node).slice(0, 2)]))
}

export class Tickets {
  readonly #store: Store
  readonly #nowMs: () => number
  #prunedAtMs = 0

  constructor(store: Store, nowMs: () => number) {
    this.#store = store
    this.#nowMs = nowMs
  }

  async issue(holder: Holder): Promise<SigningKey> {
    const issuedAtMs = await this.#timeFor(holder)
    const [secret = await this.#addSecret()] = await this.#secrets()
    const nonce = randomBytes(NONCE_BYTES)
    const key = randomBytes(32).toString('base64')
    const cipher = createCipheriv(CIPHER, this.#cipherKey(secret), nonce)
    const content = cipher.update(JSON.stringify({ key, issuedAtMs, ...holder }), 'utf8')
    return { key, ticket: Buffer.concat([nonce, content, cipher.final(), cipher.getAuthTag()]).toString('base64') }
  }

  /** Returns undefined unless a server of this store has issued the ticket. */
  async open(sealed: Uint8Array): Promise<Ticket | undefined> {
    for (const secret of await this.#secrets()) {
      try {
        const nonce = sealed.subarray(0, NONCE_BYTES)
        const cipher = createDecipheriv(CIPHER, this.#cipherKey(secret), nonce, { authTagLength: TAG_BYTES })
        cipher.setAuthTag(sealed.subarray(-TAG_BYTES))
        const content = Buffer.concat([cipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()])
        const { key, ...ticket } = JSON.parse(content.toString())
        const verify: Ticket['verify'] = (change, signature) =>
          signature.length === signatureBytes &&
          timingSafeEqual(signature, hmac(Buffer.from(key, 'base64'), change).subarray(0, signatureBytes))
        return { verify, ...ticket }
      } catch {
        // The ticket was not sealed with this secret.
      }
    }
    return undefined
  }

  /** A ticket lasts no longer than a token, because older sign-outs are forgotten. */
  async isValid(ticket: Ticket): Promise<boolean> {
    return ticket.issuedAtMs > Math.max(await this.#revokedAtMs(ticket), this.#nowMs() - tokenLifeMsMax)
  }

  /** Revokes the tickets that a device has been given for a document. */
  async revoke(holder: Holder): Promise<void> {
    await this.#store.setValue(revocationName(holder), String(await this.#timeFor(holder)))
    const expiredMs = this.#nowMs() - tokenLifeMsMax
    if (this.#prunedAtMs > expiredMs) return
    this.#prunedAtMs = this.#nowMs()
    for (const { name } of await this.#store.values(REVOKED)) {
      // Read again, because it may have been renewed since the listing.
      if (Number(await this.#store.value(name)) < expiredMs) await this.#store.setValue(name, undefined)
    }
  }

  async #timeFor(holder: Holder): Promise<number> {
    return Math.max(this.#nowMs(), (await this.#revokedAtMs(holder)) + 1)
  }

  async #revokedAtMs(holder: Holder): Promise<number> {
    return Number((await this.#store.value(revocationName(holder))) ?? 0)
  }

  /** A restored store may lack revocations. Its new id invalidates all tickets. */
  #cipherKey(secret: string): Uint8Array {
    return hmac(secret, this.#store.identity.storeId)
  }

  /** There are several if the first tickets were issued concurrently. */
  async #secrets(): Promise<string[]> {
    return (await this.#store.values(SECRETS)).map(({ value }) => value)
  }

  async #addSecret(): Promise<string> {
    const secret = randomBytes(32).toString('base64')
    await this.#store.setValue(SECRETS + randomBytes(8).toString('hex'), secret)
    return secret
  }
}
