/** Small records in the client's storage, encrypted with the device's key. Without a storage, they stay in memory. */
import { refuse } from '@joinery/http-client/common'
import type { ClientContext } from '../../client/context.ts'
import type { KeyPair } from '../crypto/key-pair.ts'
import { openJson, sealJson } from '../crypto/symmetric.ts'

export class Vault {
  readonly #context: ClientContext
  readonly #device: KeyPair
  readonly #unstored = new Map<string, unknown>()

  constructor(context: ClientContext, device: KeyPair) {
    this.#context = context
    this.#device = device
  }

  /** Throws `CLIENT_STORAGE_DAMAGED`. */
  async read<T>(name: string): Promise<T | undefined> {
    const text = await (await this.#context.storage())?.store.value(this.#nameOf(name))
    if (text === undefined) return this.#unstored.get(name) as T | undefined
    return this.open<T>(name, text) ?? refuse('CLIENT_STORAGE_DAMAGED', `cannot decrypt the record "${name}"`)
  }

  /** Stores a value, or removes it if it is undefined. */
  async write(name: string, value: unknown): Promise<void> {
    const storage = await this.#context.storage()
    if (storage === undefined) this.#unstored.set(name, value)
    else await storage.store.setValue(this.#nameOf(name), value === undefined ? undefined : this.seal(name, value))
  }

  /** Encrypts a value that is stored elsewhere on this device. */
  seal(name: string, value: unknown): string {
    return sealJson(this.#device.seed, name, value)
  }

  open<T>(name: string, text: string): T | undefined {
    return openJson<T>(this.#device.seed, name, text)
  }

  #nameOf(name: string): string {
    return `client/encrypted/${this.#device.sign}/${name}`
  }
}
