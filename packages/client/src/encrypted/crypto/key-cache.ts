/**
 * Keeps the keys that a device has unwrapped, so that opening a document again needs neither HPKE nor its code. The
 * device key protects them, and could unwrap them anyway.
 */
import { toBytes, toText } from './base64url.ts'
import { digest } from './symmetric.ts'

interface Records {
  read<T>(name: string): Promise<T | undefined>
  write(name: string, value: unknown): Promise<void>
}

/** A damaged record or a full storage must not keep a document from opening, so a failure is only a warning. */
const warn =
  (action: 'read' | 'store') =>
  (error: unknown): undefined =>
    void console.warn(`Joinery: cannot ${action} a cached key, which is unwrapped again instead`, error)

export class KeyCache {
  readonly #records: () => Records

  constructor(records: () => Records) {
    this.#records = records
  }

  /** @param inputs everything that the result of `unwrap` depends on. */
  async get(inputs: readonly string[], unwrap: () => Promise<Uint8Array | undefined>): Promise<Uint8Array | undefined> {
    const name = `unwrapped/${digest(inputs.join())}`
    const known = await this.#records().read<string>(name).catch(warn('read'))
    if (known !== undefined) return toBytes(known)
    const secret = await unwrap()
    if (secret !== undefined) this.#records().write(name, toText(secret)).catch(warn('store'))
    return secret
  }
}
