/** Response types of the console API. Not public, because the page and the server are released together. */
import type { DocumentType } from '@joinery/sync'
import type { KeyRecord } from '../access/key-record.ts'
import type { RefusedDelivery, Webhook } from '../features/webhooks/types.ts'

/** Duration quantiles in seconds. */
export interface Quantiles {
  readonly p50: number
  readonly p95: number
  readonly p99: number
}

/** The load during one sampling interval. Counts are per second. */
export interface LoadPoint {
  /** The start of the sampling interval, in milliseconds since the Unix epoch. */
  readonly timeMs: number
  readonly reads: number
  readonly writes: number
  readonly failed: number
  /** Operation latency, or null if there were no operations. */
  readonly latency: Quantiles | null
  /** The time taken for commits to become durable. */
  readonly commits: Quantiles | null
  readonly changes: number
  /** The time from receiving a change to having stored and broadcast it. */
  readonly convergence: Quantiles | null
  /** The fraction of changes that were merged with concurrent changes, or null if there were no changes. */
  readonly conflicts: number | null
  readonly heapBytes: number
  readonly heapLimitBytes: number
  /** The size of the documents in memory. */
  readonly documentBytes: number
}

export interface LoadAnswer {
  readonly nowMs: number
  /** The length of each sampling interval. */
  readonly stepMs: number
  /** The maximum number of load samples retained. */
  readonly stepsMax: number
  /** The document types that appear in the recorded load. */
  readonly types: readonly DocumentType[]
  /** Oldest first. */
  readonly points: readonly LoadPoint[]
  /** Servers that did not respond, so their load is not included. */
  readonly silent?: readonly string[]
}

/** One of the servers that share the store. */
export interface ServerRow {
  /** The server's `--peer-addr`, as `HOST:PORT`. */
  readonly name: string
  readonly isReachable: boolean
}

export interface ServersAnswer {
  /** All servers, starting with this one. Empty for a standalone server. */
  readonly servers: readonly ServerRow[]
}

/** Describes the current console user. */
export interface ViewerAnswer {
  readonly version: string
  /** The only tenant that the viewer sees; absent for operators, who see all. */
  readonly tenant?: string
  /** Whether the viewer may create and revoke keys. */
  readonly managesKeys: boolean
  /** Whether the server requires keys. */
  readonly keysRequired: boolean
}

/** Who made the last change to a document, and when. */
export interface LastChange {
  /** An RFC 3339 timestamp. */
  readonly time: string
  readonly node: string
  /** The authenticated identity: `user:ID` or `node:NAME`. */
  readonly who?: string
}

export interface DocumentRow {
  readonly id: string
  readonly type: DocumentType
  readonly version: number
  /** The size of the snapshot plus later changes. Absent if measuring it would have taken too long. */
  readonly bytes?: number
  /** Absent if the last change has been compacted. */
  readonly changed?: LastChange
  /** The number of connections subscribed to the document. */
  readonly connections: number
}

export interface DocumentPage {
  readonly documents: readonly DocumentRow[]
  /** The number of documents that the search scanned. */
  readonly examined: number
  /** Absent on the last page. */
  readonly cursor?: string
}

export interface ConnectionRow {
  readonly id: string
  readonly tenant: string
  /** The device name. */
  readonly node: string
  /** The authenticated identity: `user:ID` or `node:NAME`. */
  readonly who?: string
  readonly key?: { readonly id: string; readonly name: string }
  /** When the connection opened, as an RFC 3339 timestamp. */
  readonly since: string
  /** The first few documents that the connection is subscribed to. */
  readonly documents: readonly string[]
  readonly documentCount: number
}

export interface ConnectionPage {
  /** Newest first. */
  readonly connections: readonly ConnectionRow[]
  /** The number of matching connections, including those not on this page. */
  readonly total: number
  /** Servers that did not respond, so their connections are not included. */
  readonly silent?: readonly string[]
}

export interface KeyPage {
  /** The keys on this page: valid keys first, then revoked or expired keys. Each group is sorted newest first. */
  readonly keys: readonly KeyRecord[]
  readonly total: number
}

export interface TenantRow {
  readonly name: string
  /** The number of connections that the tenant has open to this server. */
  readonly connections: number
  /** The number of the tenant's API keys that have not been revoked. */
  readonly keys: number
  /** Whether a webhook has pending events that its receiver is rejecting. */
  readonly hasFailingWebhook: boolean
}

export interface WebhookRow extends Webhook {
  readonly refused: readonly RefusedDelivery[]
}

export interface WebhooksAnswer {
  readonly webhooks: readonly WebhookRow[]
}

export interface TenantsAnswer {
  /** Sorted by name. */
  readonly tenants: readonly TenantRow[]
  readonly hasMore: boolean
}
