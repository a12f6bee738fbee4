/** The public interface of an embedded sync server. */
import type { FileStore, SessionLimits, Store } from '@joinery/sync'
import type { OpenWebSocket } from '@joinery/transport/websocket'
import type { Logger } from 'pino'
import type { Authenticate } from '../access/authenticate.ts'
import type { TokenOptions } from '../access/token-options.ts'
import type { AuditLog } from '../audit/audit.ts'
import type { DocumentService } from '../document-service.ts'
import type { ServiceLimits } from '../documents/limits.ts'
import type { HistoryLimits } from '../features/history/limits.ts'
import type { FileLimits } from '../files/limits.ts'
import type { ServerLimits } from '../limits.ts'
import type { PreviewingPolicy } from '../policy/policy.ts'
import type { LimitAdmin } from '../quotas.ts'
import type { TraceOptions } from '../tracing/edit-tracer.ts'
import type { WebhookLimits } from '../webhooks/limits.ts'
import type { FastifyPlugin } from './fastify.ts'
import type { FetchHandler, NodeHandler, UpgradeHandler } from './handlers.ts'

export interface SyncServerOptions {
  /**
   * `sqlite:PATH` or just the path, `leveldb:DIR`, `postgres://…`, `memory:`, or an open store, which `close` leaves open. Default:
   * `sqlite:joinery.sqlite`, as for `joinery serve`.
   */
  readonly store?: string | Store | Promise<Store>
  /**
   * Where files of documents are kept: `folder:PATH` or `memory:`, or a `FileStore`, which `close` leaves open. By default beside the documents. With an open
   * `store` there are no files unless this is set.
   */
  readonly files?: string | FileStore
  readonly fileLimits?: Partial<FileLimits>
  /** How long checkpoints are kept, and how many named versions a document may have. */
  readonly historyLimits?: Partial<HistoryLimits>
  /** Sends traces of edits to an OpenTelemetry collector. */
  readonly traces?: TraceOptions
  /** Allows webhooks to call this machine and private networks. By default, only public addresses. */
  readonly privateWebhooks?: boolean
  readonly webhookLimits?: Partial<WebhookLimits>
  /** Identifies clients. By default they need an API key of the store; until one is created, only this machine has access. */
  readonly authenticate?: Authenticate
  /** Accepts tokens of people beside API keys, instead of `authenticate`. */
  readonly tokens?: TokenOptions
  /** Decides what a client may do. By default, everything within its tenant. */
  readonly policy?: PreviewingPolicy
  /** Records who gives whom which permission, such as `openAuditFile` does. */
  readonly audit?: AuditLog
  /**
   * The path of the URL that clients use: `/sync` for `http://host/sync`. Default: the root. Set it even if a framework mounts the handler
   * there, because upgrade requests bypass the framework.
   */
  readonly path?: string
  /** Other origins whose pages may connect, such as `https://app.example`. Pages of the server's own origin always may. */
  readonly allowOrigins?: readonly string[]
  /** Accepts remote clients without `authenticate` and without API keys. */
  readonly insecure?: boolean
  /** By default, warnings and errors go to standard error. */
  readonly logger?: Logger
  readonly limits?: Partial<ServerLimits>
  readonly serviceLimits?: Partial<ServiceLimits>
  readonly sessionLimits?: Partial<SessionLimits>
}

/** A sync server that uses the HTTP server of an application. Its functions are bound: pass them on as they are. */
export interface SyncServer {
  /** A request listener for Node's `http` server, and a middleware for Express. */
  readonly handler: NodeHandler
  /** A listener for the `upgrade` event of Node's `http` server. Ignores other paths if the server has other listeners. */
  readonly upgrade: UpgradeHandler
  /** A handler for Hono and other frameworks built on `Request` and `Response`. */
  readonly fetch: FetchHandler
  /** A Fastify plugin. Includes `upgrade`, and calls `close` when Fastify closes. */
  readonly fastify: FastifyPlugin
  /** Reads, writes and follows documents from the application itself, subject to the policy. */
  readonly service: DocumentService
  /** The limits of tenants. */
  readonly tenantLimits: LimitAdmin
  /** For an SDK client in the same process: no port, no `authenticate`. The policy sees the key id `host`. */
  readonly openSocket: OpenWebSocket
  /** Metrics in the text format of Prometheus. */
  readonly metrics: () => Promise<string>
  /** Asks the policy again about every subscription, and ends those that it no longer allows. */
  readonly review: () => Promise<void>
  /**
   * Finishes requests in progress, asks clients to reconnect, and closes the store unless it was passed in open. Resolves to `true` if nothing
   * had to be cut off. Call it before closing the HTTP server, which waits for live connections. Idempotent.
   */
  readonly close: () => Promise<boolean>
}
