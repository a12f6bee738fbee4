import type { startTokens } from './start-tokens.ts'

/** Calls `startTokens` lazily: most servers do not use tokens, and they start faster without the JWT library. */
export const loadTokens: typeof startTokens = async (options, context) =>
  (await import('./start-tokens.ts')).startTokens(options, context)
