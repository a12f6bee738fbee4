/** Small records in the client's storage, encrypted with the device's key. Without a storage, they stay in memory. */
import { refuse } from '@joinery/http-client/common'
import type { ClientContext } from '../../document/context.ts'
import { storageError } from '../../local/storage-error.ts'
import type { KeyPair } from '../crypto/key-pair.ts'
import { openJson, sealJson } from '../crypto/symmetric.ts'

const PREFIX = 'client/encrypted/'

/** The record with the person's list. */
export const IDENTITY_RECORD = 'identity'
/** Has the list until the device gets keys, so that a locked device does not count as a user of the device key. */
export const LOCKED_RECORD = 'locked-identity'

export function failInStorage(error: unknown): never {
  throw storageError(error)
}

export class Vault {
  readonly #context: ClientContext
  readonly #device: KeyPair
  /** The records that were read or written, from which a lost storage is restored. */
  readonly #known = new Map<string, unknown>()
  #isErased = false

  constructor(context: ClientContext, device: KeyPair) {
    this.#context = context
    this.#device = device
  }

  /** Throws `CLIENT_STORAGE_DAMAGED`. */
  async read<T>(name: string): Promise<T | undefined> {
    const text = await (await this.#context.storage())?.store.value(this.#nameOf(name)).catch(failInStorage)
    if (text === undefined) return this.#known.get(name) as T | undefined
    const value = this.open<T>(name, text) ?? refuse('CLIENT_STORAGE_DAMAGED', `cannot decrypt the record "${name}"`)
    this.#known.set(name, value)
    return value
  }

  /** Stores a value, or removes it if it is undefined. */
  async write(name: string, value: unknown): Promise<void> {
    const storage = await this.#context.storage()
    if (this.#isErased) return
    this.#known.set(name, value)
    const text = value === undefined ? undefined : this.seal(name, value)
    await storage?.store.setValue(this.#nameOf(name), text).catch(failInStorage)
  }

  /** Whether a record has been read or written. */
  knows(name: string): boolean {
    return this.#known.get(name) !== undefined
  }

  /** Stores the known records that the storage lacks. */
  async restore(): Promise<void> {
    const storage = await this.#context.storage()
    for (const name of this.#known.keys()) {
      if ((await storage?.store.value(this.#nameOf(name))) === undefined) await this.write(name, this.#known.get(name))
    }
  }

  /** Whether the storage has the keys of another person or tenant. */
  async hasNeighbours(): Promise<boolean> {
    const isList = (name: string) => name.slice(PREFIX.length).replace(/^[^/]*\//, '') === IDENTITY_RECORD
    return (await this.#namesBelow(PREFIX)).some((name) => isList(name) && name !== this.#nameOf(IDENTITY_RECORD))
  }

  /** Removes all records, and ignores later writes. The person's list goes last, so that a failure is noticed. */
  async erase(): Promise<void> {
    this.#isErased = true
    const storage = await this.#context.storage()
    const last = this.#nameOf(IDENTITY_RECORD)
    const others = (await this.#namesBelow(this.#nameOf(''))).filter((name) => name !== last)
    await Promise.all(others.map((name) => storage?.store.setValue(name, undefined))).catch(failInStorage)
    await storage?.store.setValue(last, undefined).catch(failInStorage)
    this.#known.clear()
  }

  /** Encrypts a value that is stored elsewhere on this device. */
  seal(name: string, value: unknown): string {
    return sealJson(this.#device.seed, name, value)
  }

  open<T>(name: string, text: string): T | undefined {
    return openJson<T>(this.#device.seed, name, text)
  }

  #nameOf(name: string): string {
    return `${PREFIX}${this.#device.sign}/${name}`
  }

  async #namesBelow(prefix: string): Promise<string[]> {
    const damaged: string[] = []
    const values = await (await this.#context.storage())?.store.values(prefix, ({ record }) => damaged.push(record.id))
    return [...damaged, ...(values ?? []).map(({ name }) => name)]
  }
}
