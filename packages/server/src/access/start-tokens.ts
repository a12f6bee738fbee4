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
  return openTokens(options, { nowMs, ...tokenLog(logger, nowMs) })
}
