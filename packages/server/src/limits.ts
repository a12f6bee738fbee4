/** The server's limits, in addition to the generic HTTP ones. They are also listed in `docs/reference/limits.md`. */
import { defaultHttpLimits, type HttpLimits } from '@joinery/http'

/** The default limits that the sync server adds to those of every HTTP API. */
const ownServerLimits = {
  /** Length of a tenant id, which names a customer or application and is part of every storage key. */
  tenantIdBytesMax: 128,
  /** Length of a node id. It is the replica id in every change, so core's limit applies. */
  nodeIdBytesMax: 128,
  /** Length of a document id, which is a name or path and is part of every storage key. */
  documentIdBytesMax: 256,
  /** Maximum number of operations per request. They run synchronously, so this limits blocking to milliseconds. */
  opsPerRequestMax: 1000,
  /** Page size when the request does not specify one. */
  pageSizeDefault: 100,
  /** Largest page size that a request may specify. Pages are built in memory. */
  pageSizeMax: 1000,
  /**
   * Maximum number of long-polling sessions, which are limited separately because they have no dedicated socket. Higher
   * than the per-tenant limit. Each pending poll counts toward `connectionsMax`, but not as a stream.
   */
  linksMax: 10_000,
  /** Maximum number of sync sessions (WebSocket or long-polling) per tenant, counted from the handshake. */
  sessionsTenantMax: 7_500,
  /** Maximum duration of a long poll. Some load balancers drop a request after 30 s without a response. */
  waitMsMax: 25_000,
  /** On shutdown, clients spread their reconnections over this time, so that the next server is not overloaded. */
  reconnectWindowMs: 5_000,
  /** How often servers that share a store check for keys that another server has created or revoked. */
  keysRefreshMs: 2_000,
  /** How often `authenticate` is repeated for an open session or event stream, which so ends with its cookie. */
  reauthenticateMs: 300_000,
} as const

/** Limits that are optional in `ServerLimits`, so that code written before they existed still compiles. */
const laterServerLimits = {
  /** How long sessions and streams stay open after their token expires, so that the client can renew it. */
  tokenGraceMs: 30_000,
  /**
   * How many sessions of one device count as one toward the limits on connections, sessions and subscriptions, and
   * toward a tenant's quota. Further ones count separately.
   */
  deviceTabsMax: 32,
  /**
   * With all tabs, the server holds at most this multiple of `connectionsMax`, `linksMax` and `subscriptionsMax`. With
   * 1, every tab counts separately.
   */
  tabsFactorMax: 4,
} as const

/** The HTTP server's limits. `defaultServerLimits` has the defaults. */
export type ServerLimits = HttpLimits & { readonly [Name in keyof typeof ownServerLimits]: number } & {
  readonly [Name in keyof typeof laterServerLimits]?: number
}

/** The limits that the HTTP server uses unless they are overridden. */
export const defaultServerLimits: ServerLimits & { readonly [Name in keyof typeof laterServerLimits]: number } = {
  ...defaultHttpLimits,
  ...ownServerLimits,
  ...laterServerLimits,
}
