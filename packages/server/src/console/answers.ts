/** Response types of the console API. Not public, because the page and the server are released together. */
import type { Path } from '@joinery/core'
import type { DocumentType } from '@joinery/sync'
import type { KeyRecord } from '../access/key-record.ts'
import type { RefusedDelivery, Webhook } from '../features/webhooks/types.ts'
import type { DocumentValue } from '../types.ts'

/** Duration quantiles in seconds. */
export interface Quantiles {
  /** The median. */
  readonly p50: number
  /** The 95th percentile. */
  readonly p95: number
  /** The 99th percentile. */
  readonly p99: number
}

/** The load during one sampling interval. Counts are per second. */
export interface LoadPoint {
  /** The start of the sampling interval, in milliseconds since the Unix epoch. */
  readonly timeMs: number
  /** Read operations per second. */
  readonly reads: number
  /** Write operations per second. */
  readonly writes: number
  /** Operations per second that failed, not counting refusals. */
  readonly failed: number
  /** Operation latency, or null if there were no operations. */
  readonly latency: Quantiles | null
  /** The time taken for commits to become durable. */
  readonly commits: Quantiles | null
  /** Changes stored per second. */
  readonly changes: number
  /** The time from receiving a change to having stored and broadcast it. */
  readonly convergence: Quantiles | null
  /** The fraction of changes that were merged with concurrent changes, or null if there were no changes. */
  readonly conflicts: number | null
  /** The JavaScript heap in use at the end of the interval. */
  readonly heapBytes: number
  /** The size to which the JavaScript heap may grow. */
  readonly heapLimitBytes: number
  /** The size of the documents in memory. */
  readonly documentBytes: number
}

/** The recent load, as charted by the console. */
export interface LoadAnswer {
  /** The server's current time, in milliseconds since the Unix epoch. */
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
  /** Whether the responding server can currently reach this one. */
  readonly isReachable: boolean
}

/** The console's list of the servers that share the store. */
export interface ServersAnswer {
  /** All servers, starting with this one. Empty for a standalone server. */
  readonly servers: readonly ServerRow[]
}

/** Describes the current console user. */
export interface ViewerAnswer {
  /** The version of the server software. */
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
  /** The node that made the write. */
  readonly node: string
  /** The authenticated identity: `user:ID` or `node:NAME`. */
  readonly who?: string
}

/** A document in the console's list. */
export interface DocumentRow {
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** The document's type: `doc` for one with fields, or the name of a single replicated type. */
  readonly type: DocumentType
  /** The document's version on the server, which increases with each stored change. */
  readonly version: number
  /** The size of the snapshot plus later changes. Absent if measuring it would have taken too long. */
  readonly bytes?: number
  /** Absent if the last change has been compacted. */
  readonly changed?: LastChange
  /** The number of connections subscribed to the document. */
  readonly connections: number
}

/** One page of the console's document search. */
export interface DocumentPage {
  /** The metadata of the documents on this page, without their content. */
  readonly documents: readonly DocumentRow[]
  /** The number of documents that the search scanned. */
  readonly examined: number
  /** Absent on the last page. */
  readonly cursor?: string
}

/** An open sync connection in the console's list. */
export interface ConnectionRow {
  /** Identifies the connection. */
  readonly id: string
  /** The tenant that the client was admitted to. */
  readonly tenant: string
  /** The device name. */
  readonly node: string
  /** The authenticated identity: `user:ID` or `node:NAME`. */
  readonly who?: string
  /** The API key that authenticated the connection, if one did. */
  readonly key?: { readonly id: string; readonly name: string }
  /** When the connection opened, as an RFC 3339 timestamp. */
  readonly since: string
  /** The first few documents that the connection is subscribed to. */
  readonly documents: readonly string[]
  /** The total number of documents that the connection is subscribed to. */
  readonly documentCount: number
}

/** One page of the console's list of connections. */
export interface ConnectionPage {
  /** Newest first. */
  readonly connections: readonly ConnectionRow[]
  /** The number of matching connections, including those not on this page. */
  readonly total: number
  /** Servers that did not respond, so their connections are not included. */
  readonly silent?: readonly string[]
}

/** One page of the console's list of API keys. */
export interface KeyPage {
  /** The keys on this page: valid keys first, then revoked or expired keys. Each group is sorted newest first. */
  readonly keys: readonly KeyRecord[]
  /** The number of keys, including those not on this page. */
  readonly total: number
}

/** A tenant in the console's list. */
export interface TenantRow {
  /** The tenant's name, as clients send it. */
  readonly name: string
  /** The number of connections that the tenant has open to this server. */
  readonly connections: number
  /** The number of the tenant's API keys that are neither revoked nor expired. */
  readonly keys: number
  /** Whether a webhook has pending events that its receiver is rejecting. */
  readonly hasFailingWebhook: boolean
}

/** A webhook in the console's list, with its delivery problems. */
export interface WebhookRow extends Webhook {
  /** The events that the receiver has refused. */
  readonly refused: readonly RefusedDelivery[]
}

/** The console's list of a tenant's webhooks. */
export interface WebhooksAnswer {
  /** Each webhook with its refused deliveries. */
  readonly webhooks: readonly WebhookRow[]
}

/** The console's list of tenants. */
export interface TenantsAnswer {
  /** Sorted by name. */
  readonly tenants: readonly TenantRow[]
  /** Whether there are more tenants than are listed. */
  readonly hasMore: boolean
}

/** A document's value as the console displays it. */
export interface ReadableValue extends DocumentValue {
  /** The paths in `value` that hold rich text, in ProseMirror's JSON format. */
  readonly richTexts: readonly Path[]
}
