/** The options of the HTTP application. */
import type { BoundedLog, Site } from '@joinery/http'
import type { Access } from '../access/access.ts'
import type { BaseService } from '../base-service.ts'
import type { KeyRing } from '../keys.ts'
import type { ServerLimits } from '../limits.ts'
import type { ServerMetrics } from '../metrics/metrics.ts'

export interface HttpOptions {
  readonly service: BaseService
  /** The API keys that clients authenticate with. */
  readonly keys: KeyRing
  /** The limits in effect: the defaults, with any overrides applied. */
  readonly limits: ServerLimits
  /** The log, which is rate-limited so that clients cannot flood it. */
  readonly log: BoundedLog
  /** Returns cryptographically secure random bytes. */
  readonly random: (bytes: number) => Uint8Array
  /** A clock in milliseconds, used only to measure durations. */
  readonly now: () => number
  /** The origins allowed to make cross-origin requests, such as `https://app.example`. */
  readonly allowOrigins: readonly string[]
  /** Whether the server listens on loopback only. If so, requests must also use a loopback host name. */
  readonly loopbackOnly: boolean
  /** Whether the server is listening with TLS. */
  readonly tls: boolean
  /** Records request metrics. If omitted, `/metrics` is not served. */
  readonly metrics?: ServerMetrics | undefined
  /** An application's static pages, served alongside the API. */
  readonly site?: Site | undefined
  /** Authenticates clients. Defaults to API keys, which are required only once the first key has been created. */
  readonly access?: Access
  /** An additional check for `/readyz`. Resolves to the error if the store has been closed. */
  readonly storeClosed?: (() => Promise<Error | undefined>) | undefined
  /** The mount path when embedded in an application, or empty for the root. Disables `/` and `/metrics`. */
  readonly mountPath?: string | undefined
}

export interface ResolvedOptions extends HttpOptions {
  readonly access: Access
}
