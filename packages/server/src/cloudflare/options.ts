/** The options of a tenant's object, and their validation. */

import { checkOrigin } from '@joinery/http'
import type { R2Bucket } from '@joinery/storage/durable-object'
import type { TokenOptions } from '../access/token-options.ts'
import type { Markup } from '../content/rich-text/markup.ts'
import type { SyncServerOptions } from '../embedded/options.ts'
import {
  type Checks,
  checkEach,
  commonChecks,
  group,
  isObject,
  must,
  oneOf,
  requireOneSignIn,
  text,
  tokenChecks,
} from '../option-checks.ts'
import { logLevels } from './logger.ts'

/** The options of `syncObject`. The inherited ones have the same meaning as for `createSyncServer`. */
export interface SyncObjectOptions
  extends Pick<
    SyncServerOptions,
    | 'authenticate'
    | 'policy'
    | 'allowOrigins'
    | 'webrtc'
    | 'privateWebhooks'
    | 'webhookGone'
    | 'limits'
    | 'serviceLimits'
    | 'sessionLimits'
    | 'fileLimits'
    | 'historyLimits'
    | 'webhookLimits'
  > {
  /** A secret of at least 32 characters that administers all tenants, and works as an API key for each. */
  readonly adminKey?: string | undefined
  /** Accepts user tokens in addition to API keys. `jwks` must be a URL. */
  readonly tokens?: Omit<TokenOptions, 'optional'> | undefined
  /** The R2 bucket for attached files. Without it, files are disabled. */
  readonly files?: R2Bucket | undefined
  /** `markup` from `joinery/cloudflare/markup`. Without it, the HTTP API refuses rich text as Markdown or HTML. */
  readonly markup?: Markup | undefined
  /** Set this to a new text before a point-in-time recovery, so that clients notice that the store was set back. */
  readonly epoch?: string | undefined
  /** The maximum size of a document, including an allowance for its structure. Default: 12 MiB. */
  readonly documentBytesMax?: number | undefined
  /** The database size at which changes are refused. Default: 9.9 GB. */
  readonly databaseBytesMax?: number | undefined
  /** How long the object stays awake after the last request or edit. Default: 60,000. */
  readonly idleMs?: number | undefined
  /** The lowest level that is logged. Default: `warn`. */
  readonly logLevel?: 'debug' | 'info' | 'warn' | 'error' | undefined
}

const ADMIN_KEY_LENGTH_MIN = 32
const bytes = must('a positive number of bytes', (value) => Number.isSafeInteger(value) && Number(value) > 0)

const checks: Checks<SyncObjectOptions> = {
  ...commonChecks,
  adminKey: must(
    `a string of at least ${ADMIN_KEY_LENGTH_MIN} printable ASCII characters, without spaces`,
    (value) => typeof value === 'string' && value.length >= ADMIN_KEY_LENGTH_MIN && /^[!-~]+$/.test(value),
  ),
  tokens: group(tokenChecks),
  files: must('an R2 bucket binding', (value) => isObject(value) && 'createMultipartUpload' in value),
  markup: must('`markup` from joinery/cloudflare/markup', (value) => isObject(value) && 'fromMarkdown' in value),
  epoch: text,
  idleMs: must('a number of milliseconds', (value) => Number.isFinite(value) && Number(value) >= 0),
  logLevel: oneOf(...logLevels),
  documentBytesMax: bytes,
  databaseBytesMax: bytes,
}

export function checkOptions(options: SyncObjectOptions): SyncObjectOptions {
  if (!isObject(options as unknown) || Object.getPrototypeOf(options) !== Object.prototype) {
    throw new TypeError('the function must return a plain object')
  }
  checkEach(options, checks)
  requireOneSignIn(options)
  return { ...options, allowOrigins: (options.allowOrigins ?? []).map(checkOrigin) }
}
