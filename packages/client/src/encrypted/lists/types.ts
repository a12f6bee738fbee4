/** What lists need of the client's encryption. Their code loads on demand, and does not import the rest. */
import type { FieldSpecs } from '@joinery/core'
import type { Listeners } from '../../common/listeners.ts'
import type { Bridge } from '../document/bridge.ts'
import type { Holdings } from '../holdings.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { Review } from '../members/review.ts'

export interface ListEncryption {
  readonly isEncrypted: (id: string) => boolean
  /** The keys of the person who is signed in. */
  readonly keyring: Keyring
  /** Emitted when the status of the current keyring may have changed. */
  readonly changed: Listeners<[]>
  holdingsOf(keyring: Keyring): Holdings
}

/** Returns the replica behind a document handle. */
export type ReplicaOf = (document: object) => {
  readonly bridge: Bridge<FieldSpecs>
  readonly loaded: Promise<void>
  readonly unsaved: number
  readonly sharing: { check(): Promise<void>; watch(): Review | undefined }
}
