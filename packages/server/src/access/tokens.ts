/** Verifies user tokens: JSON Web Tokens signed by the application's sign-in service. */
import { type JWTVerifyGetKey, type JWTVerifyResult, jwtVerify } from 'jose'
import { ServerStartError } from '../start-error.ts'
import { hasGroupOverage, isName, nameBytesMax, type Person, personOf, requireSession } from './claims.ts'
import { isIssuer, isMultiTenant } from './issuer.ts'
import { KeySet } from './key-set.ts'
import {
  EmptyKeySet,
  isExposed,
  isUrl,
  NoSigningKeys,
  type PublishedKeys,
  readKeys,
  WrongKeySet,
} from './key-source.ts'
import { backdatedSecondsMax, clockToleranceSeconds } from './token-life.ts'
import type { TokenLog } from './token-log.ts'
import type { TokenOptions } from './token-options.ts'
import { asRefusal, notYetValid, refusalFor } from './token-refusal.ts'

/** The algorithms allowed with a key set. HMAC is excluded, since anybody could use a public key as its secret. */
const ASYMMETRIC = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA', 'Ed25519']
/** RFC 7518 requires the secret to be at least as long as the hash output. */
const SECRET_BYTES_MIN = 32
const TOLERANCE_MS = clockToleranceSeconds * 1000

export interface Tokens {
  /** Returns a token's verified user. Throws `UNAUTHENTICATED`, or `POLICY_UNAVAILABLE` if no keys are loaded. */
  admit(token: string): Promise<Person>
  /** Aborts any pending key fetch and prevents further ones. */
  close(): void
}

export interface TokensContext extends TokenLog {
  readonly nowMs: () => number
}

/**
 * Creates a token verifier. Throws `ServerStartError` if the options are invalid. A URL that yields no keys is only
 * logged, because an outage can look like a wrong address, and API keys still work.
 */
export async function openTokens(options: TokenOptions, context: TokensContext): Promise<Tokens> {
  requireUsable(options)
  const tokens = new VerifiedTokens(options, context)
  await tokens.start()
  return tokens
}

class VerifiedTokens implements Tokens {
  readonly #options: TokenOptions
  readonly #context: TokensContext
  readonly #keys: KeySet | Uint8Array
  readonly #closing = new AbortController()

  constructor(options: TokenOptions, context: TokensContext) {
    this.#options = options
    this.#context = context
    const onFailure: TokenLog['onFailure'] = (error, hasKeys) => {
      if (!this.#closing.signal.aborted) context.onFailure(error, hasKeys)
    }
    this.#keys = secretOf(options) ?? new KeySet({ ...context, onFailure, load: () => this.#load() })
  }

  close(): void {
    this.#closing.abort()
  }

  async start(): Promise<void> {
    if (!(this.#keys instanceof KeySet)) return
    const place = `${this.#options.jwks}`
    if (!isUrl(place)) await requireKeyFile(place)
    await this.#keys.ask()
  }

  async admit(token: string): Promise<Person> {
    const { nowMs, onWarning } = this.#context
    const { payload, protectedHeader } = await this.#verify(token)
    requireSession(payload, protectedHeader)
    const person = personOf(payload, this.#options, nowMs())
    const keyIssuer = this.#keyIssuer(protectedHeader.kid)
    if (keyIssuer !== undefined && !isIssuer(keyIssuer, payload.iss, payload.tid)) {
      throw refusalFor('it was signed with the key of another issuer')
    }
    if (hasGroupOverage(payload, this.#options)) {
      const advice = 'Configure the sign-in service to include only the groups assigned to the application.'
      onWarning?.('a user has too many groups to fit in a token, so group roles do not apply to them', { advice })
    }
    if (payload.iat !== undefined) this.#checkClock(payload.iat * 1000 - nowMs())
    return person
  }

  async #verify(token: string): Promise<JWTVerifyResult> {
    const keys = this.#keys
    const key: JWTVerifyGetKey = keys instanceof KeySet ? keys.find : () => keys
    try {
      return await jwtVerify(token, key, {
        algorithms: keys instanceof KeySet ? ASYMMETRIC : ['HS256'],
        requiredClaims: ['exp'],
        clockTolerance: clockToleranceSeconds,
        currentDate: new Date(this.#context.nowMs()),
      })
    } catch (error) {
      const validFromS = notYetValid(error)
      if (validFromS !== undefined) this.#checkClock(validFromS * 1000 - this.#context.nowMs())
      throw asRefusal(error)
    }
  }

  /** Entra ID directories share one key set, but some of its keys are valid for only one directory. */
  #keyIssuer(kid: string | undefined): string | undefined {
    return this.#keys instanceof KeySet && isMultiTenant(this.#options.issuer) ? this.#keys.issuerOf(kid) : undefined
  }

  async #load(): Promise<PublishedKeys> {
    const { jwks, issuer: expected } = this.#options
    const { nowMs, onWarning } = this.#context
    const published = await readKeys(`${jwks}`, this.#closing.signal)
    const { issuer: found = expected, dateMs = nowMs() } = published
    // Only warn: a service reached through an internal host name may use that name in its discovery document.
    if (!isIssuer(expected, found)) {
      onWarning?.('the issuer in the discovery document differs from the configured issuer', { expected, found })
    }
    if (published.unusable.length > 0) {
      onWarning?.('the key set has unusable keys: tokens signed by them are refused', { unusable: published.unusable })
    }
    this.#checkClock(dateMs - nowMs())
    return published
  }

  #checkClock(leadMs: number): void {
    if (leadMs <= TOLERANCE_MS) return
    const advice = 'Synchronize both clocks. Until then, a sign-out can miss tokens that have not been used yet.'
    const details = { seconds: Math.round(leadMs / 1000), advice }
    this.#context.onWarning?.("the clock of the sign-in service is ahead of this server's", details)
  }
}

function secretOf({ secret }: TokenOptions): Uint8Array | undefined {
  const bytes = typeof secret === 'string' ? new TextEncoder().encode(secret) : secret
  if (bytes === undefined || bytes.length >= SECRET_BYTES_MIN) return bytes
  return refuseStart(`the token secret must be at least ${SECRET_BYTES_MIN} bytes long`)
}

async function requireKeyFile(path: string): Promise<void> {
  try {
    await readKeys(path)
  } catch (error) {
    // Do not fail startup for an unreachable service or unusable keys: `KeySet` logs these and retries.
    if (!(error instanceof WrongKeySet)) return
    if (error instanceof NoSigningKeys && !(error instanceof EmptyKeySet)) return
    const advice = 'Specify the URL or path of the discovery document or the JSON Web Key Set of your sign-in service.'
    throw new ServerStartError('START_KEY_SET_INVALID', `cannot use the key set ${path}: ${error.message}`, advice)
  }
}

function requireUsable(options: TokenOptions): void {
  const { issuer, audience, jwks, secret, tenant, tenantClaim, backdatedSeconds = 0 } = options
  if (!issuer || !audience) refuseStart('token verification requires an issuer and an audience')
  if ((jwks === undefined) === (secret === undefined))
    refuseStart('token options require exactly one of "jwks" or "secret"')
  if (isExposed(`${jwks}`)) {
    const advice = 'Use an https URL, or save the key set in a file.'
    refuseStart('the key set must be fetched with TLS: whoever alters it in transit can sign in as any user', advice)
  }
  if (tenant !== undefined && !isName(tenant, nameBytesMax)) {
    refuseStart('the token tenant name is invalid', `Use 1 to ${nameBytesMax} bytes without control characters.`)
  }
  if (isMultiTenant(issuer) && tenantClaim !== 'tid') {
    const advice = 'Use "tid" as the tenant claim, or replace {tenantid} with the id of your directory.'
    refuseStart('an issuer with {tenantid} would let users from any directory into the same tenant', advice)
  }
  if (!(backdatedSeconds >= 0 && backdatedSeconds <= backdatedSecondsMax)) {
    const message = `the token backdating allowance must be 0 to ${backdatedSecondsMax} seconds, got ${backdatedSeconds}`
    refuseStart(message, 'Specify the number of seconds by which "iat" precedes the sign-in.')
  }
}

const ADVICE = 'Specify the issuer and audience of the tokens, and the key set or secret of your sign-in service.'

function refuseStart(message: string, advice = ADVICE): never {
  throw new ServerStartError('START_TOKENS_INVALID', message, advice)
}
