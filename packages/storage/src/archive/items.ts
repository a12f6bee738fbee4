import type { Receipt, StoredDocument } from '@joinery/sync'

/** One item of a store. The order is: documents and receipts of each tenant, then values. */
export type StoreItem =
  | { readonly type: 'document'; readonly document: StoredDocument }
  | { readonly type: 'receipt'; readonly receipt: Receipt }
  | { readonly type: 'value'; readonly name: string; readonly value: string }

/** A part of a store: all of it, one tenant, or one document. */
export interface Scope {
  /** Restricts the scope to this tenant. */
  readonly tenant?: string
  /** Restricts the scope to this document of `tenant`. */
  readonly id?: string
}
