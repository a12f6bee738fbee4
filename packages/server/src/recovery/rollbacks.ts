/**
 * Renews the store's id when the store turns out to have gone back. A client's word cannot be checked, so a renewal
 * changes no role and loses nothing: it only makes clients compare their copies again. Even so, only a writer is
 * believed, and only once while a server runs, since putting a snapshot back takes a restart.
 */
import type { DocumentHead, DocumentKey } from '@joinery/sync'
import type { ServiceParts } from '../api/assemble.ts'
import { grantsOf } from '../documents/attributes.ts'
import { labelOf } from '../documents/document-name.ts'
import type { Losses } from '../documents/losses.ts'
import type { StoreId } from '../documents/store-id.ts'
import { denial } from '../permissions/permission.ts'
import type { Caller, Since } from '../types.ts'

export class Rollbacks implements Pick<Losses, 'shown' | 'wentBack'> {
  readonly #parts: ServiceParts
  readonly #id: StoreId | undefined
  #hasBelieved = false
  #isRenewing = false

  constructor(parts: ServiceParts, id: StoreId | undefined) {
    this.#parts = parts
    this.#id = id
  }

  shown(caller: Caller, key: DocumentKey, head: DocumentHead | undefined, { storeId, version }: Since): void {
    const { store, permissions, onWarning } = this.#parts
    if (this.#hasBelieved || storeId !== store.identity.storeId || version <= (head?.version ?? 0)) return
    if (denial(permissions.of(caller, key.id, grantsOf(head)), 'writer') !== undefined) return
    const confirm = async (): Promise<void> => {
      // Another server may have written the version since this one read the document.
      const stored = (await store.head(key))?.version ?? 0
      if (this.#hasBelieved || version <= stored) return
      this.#hasBelieved = true
      const found = `a client has version ${version} of ${labelOf(key)}, but the store has version ${stored}`
      onWarning?.(found, new Error('the store seems to have gone back, so it gets a new id'))
      await this.#renew()
    }
    confirm().catch((cause: unknown) => this.#failed(cause))
  }

  wentBack(): void {
    this.#renew().catch((cause: unknown) => this.#failed(cause))
  }

  async #renew(): Promise<void> {
    if (this.#isRenewing) return
    this.#isRenewing = true
    await Promise.resolve(this.#id?.renew()).finally(() => {
      this.#isRenewing = false
    })
  }

  #failed(cause: unknown): void {
    this.#hasBelieved = false
    this.#parts.onWarning?.('the store could not be given a new id', cause)
  }
}
