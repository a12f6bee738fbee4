/** Adds consistency tokens to all endpoints of an API. See docs/guides/nodes/read-your-writes.md. */
import * as z from 'zod'
import type { Load } from '../context.ts'
import type { EndpointAnswer, EndpointInput, EndpointWrapper } from '../endpoint.ts'
import { HttpError, refusalClass } from '../errors.ts'
import { firstOf } from '../first-of.ts'
import { type TokenErrorCode, tokenErrors } from './errors.ts'

const TOKEN = 'X-Consistency-Token'
const TIMEOUT = 'X-Consistency-Timeout-Ms'
const TokenRefusal = refusalClass('TokenRefusal', tokenErrors)

/** The request and response headers that CORS must allow. */
export const tokenHeaders: Readonly<Record<'headers' | 'exposed', readonly string[]>> = {
  headers: [TOKEN, TIMEOUT],
  exposed: [TOKEN],
}

/** A request that has succeeded. */
export interface ServedRequest {
  /** The path of the endpoint, such as `/v1/vms/{vm}`. */
  readonly path: string
  readonly params: Readonly<Record<string, string>>
  readonly response: object
}

interface WaitOptions {
  readonly timeoutMs: number | undefined
  readonly signal: AbortSignal
}

/** Matches `ViewTokens` of the node package. */
interface Tokens<Scope> {
  wait(token: string, options: WaitOptions): Promise<void>
  run<T>(
    operation: (context?: object) => Promise<T>,
    options: WaitOptions & { readonly after: string | undefined; readonly scope: (value: T) => Scope | undefined },
  ): Promise<{ readonly value: T; readonly token: string }>
}

interface TokenApi<Scope> {
  readonly tokens: () => Tokens<Scope>
  /** Returns what a request has read or written, or undefined for all data. */
  readonly scopeOf: (request: ServedRequest) => Scope | undefined
  readonly limits: { readonly tokenWaitMs: number; readonly tokenWaitMsMax: number }
  readonly load: Load
}

export function tokenWrapper<Scope>({ tokens, scopeOf, limits, load }: TokenApi<Scope>): EndpointWrapper {
  return {
    ...described(limits),
    async handle(path, input, next) {
      const sent = input.header(TOKEN)
      if (sent === undefined) return await next()
      const timeoutMs = timeoutOf(input, limits.tokenWaitMsMax)
      const { signal, release } = firstOf([input.gone, load.leaving])
      const after = sent === 'new' ? undefined : sent
      const scope = ({ body }: EndpointAnswer) => scopeOf({ path, params: input.params, response: body })
      try {
        // A waiting request gives up its slot, so that a partition cannot lock out requests without a token.
        if (after !== undefined) await input.visit.apart(() => tokens().wait(after, { timeoutMs, signal }))
        const { value, token } = await tokens().run(next, { after, timeoutMs, signal, scope })
        return { ...value, headers: { ...value.headers, [TOKEN]: token } }
      } catch (error) {
        throw refusalFor(error, signal)
      } finally {
        release()
      }
    },
  }
}

function timeoutOf({ header }: EndpointInput<unknown, unknown>, max: number): number | undefined {
  const sent = header(TIMEOUT)
  if (sent === undefined) return undefined
  if (/^\d+$/.test(sent) && Number(sent) <= max) return Number(sent)
  throw new HttpError('BODY_INVALID', `${TIMEOUT} must be an integer from 0 to ${max}`)
}

function refusalFor(cause: unknown, signal: AbortSignal): unknown {
  if (signal.aborted && cause === signal.reason) {
    return new HttpError('SHUTTING_DOWN', 'the server is stopping, or the client has disconnected')
  }
  if (!(cause instanceof Error && 'code' in cause && Object.hasOwn(tokenErrors, String(cause.code)))) return cause
  return new TokenRefusal(cause.code as TokenErrorCode, cause.message, { cause })
}

function described({ tokenWaitMs, tokenWaitMsMax }: TokenApi<unknown>['limits']): Omit<EndpointWrapper, 'handle'> {
  const token = (description: string) => z.string().optional().meta({ description })
  const timeout = z.number().int().min(0).max(tokenWaitMsMax).optional()
  return {
    table: tokenErrors,
    headers: z.object({
      [TOKEN]: token('`new` to obtain a first token, or a token from any node, whose writes the request waits for.'),
      [TIMEOUT]: timeout.meta({ description: 'How long to wait for those writes.', default: tokenWaitMs }),
    }),
    responseHeaders: z.object({
      [TOKEN]: token('Covers this request and the token sent with it. Present if the request had this header.'),
    }),
  }
}
