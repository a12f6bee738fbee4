import { isLoopbackHost } from '@joinery/http'
import type { Logger } from 'pino'
import { tokenLog } from './token-log.ts'
import type { TokenOptions } from './token-options.ts'
import { openTokens, type Tokens } from './tokens.ts'

export interface StartTokensOptions {
  readonly logger: Logger
  /** The wall clock. */
  readonly nowMs: () => number
}

/** Creates the token verifier. Throws `ServerStartError` if the options are invalid. */
export function startTokens(options: TokenOptions, { logger, nowMs }: StartTokensOptions): Promise<Tokens> {
  const place = `${options.jwks}`
  const { protocol, hostname = '' } = URL.canParse(place) ? new URL(place) : {}
  if (protocol === 'http:' && !isLoopbackHost(hostname)) {
    logger.warn('the token key set is fetched without TLS: anyone who can alter it in transit can sign in as any user')
  }
  return openTokens(options, { nowMs, ...tokenLog(logger, nowMs) })
}
