/** Exposes a client's file cache to prefetching. */
import type { ClientParts } from '../client/parts.ts'
import type { Downloads } from './downloads.ts'
import type { FileLedger } from './ledger.ts'
import type { FileOwner } from './owner.ts'
import type { Transfer } from './transfer.ts'

export interface FileCache {
  readonly parts: ClientParts
  readonly ledger: FileLedger
  readonly owner: FileOwner
  readonly transfer: Transfer
  readonly downloads: Downloads
  readonly keptBytesMax: number
}

export const fileCaches: WeakMap<ClientParts, FileCache> = new WeakMap()
