/** The public interface of an embedded sync server. */
import type { Schemas } from '@joinery/core/json-schema'
import type { FileStore, SessionLimits, Store } from '@joinery/sync'
import type { OpenWebSocket } from '@joinery/transport/websocket'
import type { Logger } from 'pino'
import type { Authenticate } from '../access/authenticate.ts'
import type { TokenOptions } from '../access/token-options.ts'
import type { AuditLog } from '../audit/audit.ts'
import type { DocumentService } from '../document-service.ts'
import type { ServiceLimits } from '../documents/limits.ts'
import type { FileLimits } from '../features/files/limits.ts'
import type { HistoryLimits } from '../features/history/limits.ts'
import type { LimitAdmin } from '../features/quotas/types.ts'
import type { WebRtcOptions } from '../features/signalling/ice.ts'
import type { ApplicationTracer } from '../features/tracing/application-spans.ts'
import type { TraceOptions } from '../features/tracing/edit-tracer.ts'
import type { WebhookLimits } from '../features/webhooks/limits.ts'
import type { ServerLimits } from '../limits.ts'
import type { PreviewingPolicy } from '../policy/policy.ts'
import type { FastifyPlugin } from './fastify.ts'
import type { FetchHandler, NodeHandler, UpgradeHandler } from './handlers.ts'

/** Options of `createSyncServer`. */
export interface SyncServerOptions {
  /**
   * The document store: `sqlite:PATH` or a plain path, `leveldb:DIR`, `postgres://…`, `memory:`, or an open store,
   * which `close` leaves open. Default: `sqlite:joinery.sqlite`, as for `joinery serve`.
   */
  readonly store?: string | Store | Promise<Store>
  /**
   * Storage for attached files: `folder:PATH`, `memory:`, or a `FileStore`, which `close` leaves open. Defaults to a
   * location next to the documents. If `store` is an open store, files are disabled unless this is set.
   */
  readonly files?: string | FileStore
  /** Overrides individual limits for attached files. */
  readonly fileLimits?: Partial<FileLimits>
  /** How long checkpoints are kept, and how many named versions a document may have. */
  readonly historyLimits?: Partial<HistoryLimits>
  /** The STUN and TURN servers for pages that connect to each other, or false to refuse such connections. */
  readonly webrtc?: WebRtcOptions | false | undefined
  /** Sends traces of edits to an OpenTelemetry collector. */
  readonly traces?: TraceOptions
  /** Records writes in the application's own traces. Pass `trace.getTracer('joinery')` from `@opentelemetry/api`. */
  readonly tracer?: ApplicationTracer | undefined
  /** Whether a 410 response disables a webhook, or is retried like any other refusal. Default: `disable`. */
  readonly webhookGone?: 'disable' | 'retry' | undefined
  /** Allows webhooks to call this machine and private networks. By default, only public addresses are allowed. */
  readonly privateWebhooks?: boolean
  /** Overrides individual limits for webhook deliveries. */
  readonly webhookLimits?: Partial<WebhookLimits>
  /**
   * Connects to other servers on the same PostgreSQL store. `listen` is the `tcp://HOST:PORT` address at which they can
   * reach this server. `secret` must be the same on all servers and at least 32 bytes long.
   */
  readonly peers?: { readonly listen: string; readonly secret: string }
  /** Authenticates clients. By default they need an API key; until a key exists, only local clients have access. */
  readonly authenticate?: Authenticate
  /** Accepts user tokens in addition to API keys. Cannot be combined with `authenticate`. */
  readonly tokens?: TokenOptions
  /** Decides what a client may do. By default, it may do anything within its tenant. */
  readonly policy?: PreviewingPolicy
  /** The schemas of all tenants, by id prefix. They replace those of an earlier start. */
  readonly schemas?: Schemas
  /** Records permission changes. `openAuditFile` provides an implementation. */
  readonly audit?: AuditLog
  /**
   * The URL path that clients use, such as `/sync` for `http://host/sync`. Default: the root. Set it even if a
   * framework mounts the handler there, because upgrade requests bypass the framework.
   */
  readonly path?: string
  /** Additional origins that may connect, such as `https://app.example`. The same origin is always allowed. */
  readonly allowOrigins?: readonly string[]
  /** Accepts remote clients without `authenticate` and without API keys. */
  readonly insecure?: boolean
  /** Serves the operator console at `/console` below `path`. It always requires an API key. Default: false. */
  readonly console?: boolean
  /** By default, warnings and errors go to standard error. */
  readonly logger?: Logger
  /** Overrides individual limits of the HTTP server. */
  readonly limits?: Partial<ServerLimits>
  /** Overrides individual limits of the document service. */
  readonly serviceLimits?: Partial<ServiceLimits>
  /** Overrides individual limits of sync connections. */
  readonly sessionLimits?: Partial<SessionLimits>
}

/** A sync server that runs on an application's HTTP server. Its functions are bound, so they work as callbacks. */
export interface SyncServer {
  /** A request listener for Node's `http` server, and a middleware for Express. */
  readonly handler: NodeHandler
  /** A listener for the `upgrade` event of Node's `http` server. Leaves other paths to other listeners, if any. */
  readonly upgrade: UpgradeHandler
  /** A handler for Hono and other frameworks built on `Request` and `Response`. */
  readonly fetch: FetchHandler
  /** A Fastify plugin. Includes `upgrade`, and calls `close` when Fastify closes. */
  readonly fastify: FastifyPlugin
  /** Lets the application itself read, write and subscribe to documents, subject to the policy. */
  readonly service: DocumentService
  /** Reads and sets tenant limits. */
  readonly tenantLimits: LimitAdmin
  /** Connects an in-process SDK client, bypassing the network and `authenticate`. Its key id is `host`. */
  readonly openSocket: OpenWebSocket
  /** Returns metrics in the Prometheus text format. */
  readonly metrics: () => Promise<string>
  /** Re-evaluates the policy for every subscription, and ends those that are no longer allowed. */
  readonly review: () => Promise<void>
  /**
   * Finishes pending requests, asks clients to reconnect, and closes any store that the server opened. Resolves to
   * `true` if nothing was aborted. Idempotent. Call before closing the HTTP server, which waits for open connections.
   */
  readonly close: () => Promise<boolean>
}
