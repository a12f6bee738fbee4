/** Validates the claims of a token whose signature is valid, and extracts the user's identity. */
import { isUsableText } from '@joinery/http'
import { type Role, roles } from '@joinery/sync'
import type { JWTHeaderParameters, JWTPayload } from 'jose'
import type { Admitted } from './access.ts'
import { isEntra, isIssuer } from './issuer.ts'
import { backdatedSecondsMax, clockToleranceSeconds, tokenLifeSecondsMax } from './token-life.ts'
import type { TokenOptions } from './token-options.ts'
import { refusalFor, unexpectedClaim } from './token-refusal.ts'

/** The maximum length of user ids and group names, which matches the limit in grants. */
const ID_BYTES_MAX = 255
/** The maximum length of a tenant name. */
export const nameBytesMax = 128

/** The event that identifies an OpenID Connect logout token. Such tokens may omit the `typ` header. */
const LOGOUT_EVENT = 'http://schemas.openid.net/event/backchannel-logout'

export type Person = Admitted & { readonly expiresAtMs: number }

/** Rejects logout, event and pending-session tokens, which issuers sign with the same keys as session tokens. */
export function requireSession(claims: JWTPayload, { typ }: JWTHeaderParameters): void {
  if (/^(?:application\/)?(?:logout|secevent)\+jwt$/i.test(`${typ}`) || claimAt(claims.events, LOGOUT_EVENT)) {
    throw refusalFor('it is a logout or security event token, not a sign-in token')
  }
  // Clerk sets this status while the user still has to complete a task, such as setting up a second factor.
  if (claims.sts === 'pending') throw refusalFor('the sign-in is not complete ("sts" is "pending")')
}

/** Extracts the user's identity from the claims. Throws `UNAUTHENTICATED` if they are invalid. */
export function personOf(claims: JWTPayload, options: TokenOptions, nowMs: number): Person {
  const { issuer, userClaim = 'sub', groupsClaim = 'groups' } = options
  const { backdatedSeconds = isEntra(issuer) ? backdatedSecondsMax : 0 } = options
  // Entra ID calls the id of a token `uti`.
  const { iss, tid, exp = 0, iat, jti = claims.uti } = claims
  if (!isIssuer(issuer, iss, tid)) throw unexpectedClaim('iss', iss)
  requireAudience(claims, options)
  const nowS = nowMs / 1000
  const issuedS = iat === undefined ? undefined : iat + backdatedSeconds
  if (exp - Math.min(issuedS ?? nowS, nowS) > tokenLifeSecondsMax + clockToleranceSeconds) {
    throw refusalFor('its lifetime must not be more than 24 hours')
  }
  const groups = claimAt(claims, groupsClaim)
  const role = roleOf(claims, options)
  return {
    subject: `user:${requireName(userClaim, claimAt(claims, userClaim), ID_BYTES_MAX)}`,
    tenant: tenantOf(claims, options),
    expiresAtMs: exp * 1000,
    ...(issuedS !== undefined && { issuedAtMs: issuedS * 1000 }),
    ...((typeof jti === 'string' || typeof jti === 'number') && { token: `${jti}` }),
    ...(groups !== undefined && { groups: [groups].flat().filter((group) => isName(group, ID_BYTES_MAX)) }),
    ...(role !== undefined && { role }),
  }
}

/** Whether the issuer left the groups out because there are too many, as Entra ID does above 200. */
export function hasGroupOverage(claims: JWTPayload, { groupsClaim = 'groups' }: TokenOptions): boolean {
  const isElsewhere = claimAt(claims._claim_names, groupsClaim) !== undefined
  return isElsewhere || (groupsClaim === 'groups' && Boolean(claims.hasgroups))
}

/** Looks up a claim by name or dotted path. Names may contain dots, so the longest existing name wins. */
function claimAt(claims: unknown, path: string): unknown {
  if (typeof claims !== 'object' || claims === null) return undefined
  for (let end = path.length; end > 0; end = path.lastIndexOf('.', end - 1)) {
    const name = path.slice(0, end)
    if (!Object.hasOwn(claims, name)) continue
    const value = (claims as Readonly<Record<string, unknown>>)[name]
    return end === path.length ? value : claimAt(value, path.slice(end + 1))
  }
  return undefined
}

/**
 * Cognito access tokens have `client_id` instead of `aud`, and Clerk session tokens have `azp`. If `aud` is present,
 * only `aud` is checked, because the same client may hold tokens that are meant for other servers.
 */
function requireAudience(claims: JWTPayload, { audience, otherAudiences = [] }: TokenOptions): void {
  const claim = ['aud', 'client_id', 'azp'].find((name) => claims[name] !== undefined) ?? 'aud'
  const found = [claims[claim]].flat()
  if (![audience, ...otherAudiences].some((one) => found.includes(one))) throw unexpectedClaim(claim, claims[claim])
}

function tenantOf(claims: JWTPayload, { tenant, tenantClaim }: TokenOptions): string {
  if (tenant !== undefined && tenantClaim === undefined) return tenant
  const claim = tenantClaim ?? 'tenant'
  const named = requireName(claim, soleName(claim, claimAt(claims, claim)), nameBytesMax)
  if (tenant !== undefined && named !== tenant) throw unexpectedClaim(claim, named)
  return named
}

/** Returns the tenant name in a claim. Throws `UNAUTHENTICATED` if there is more than one. */
function soleName(claim: string, found: unknown): unknown {
  const names = new Set([found].flat().flatMap((entry) => namesIn(claim, entry)))
  if (names.size > 1) throw refusalFor(`"${claim}" names more than one tenant`)
  return [...names][0]
}

/**
 * Returns the tenant names in one entry of a claim. Keycloak lists organizations as names, as a map from name to
 * attributes, or both. The keys of any other object are field names, so they must not be used as tenant names.
 */
function namesIn(claim: string, entry: unknown): unknown[] {
  const isMap = claim === 'organization' && typeof entry === 'object' && entry !== null
  return isMap && Object.values(entry).every((value) => typeof value === 'object') ? Object.keys(entry) : [entry]
}

/** Returns the strongest Joinery role in the role claim. It has no default: services use `role` for their own. */
function roleOf(claims: JWTPayload, { roleClaim }: TokenOptions): Role | undefined {
  if (roleClaim === undefined) return undefined
  const found = [claimAt(claims, roleClaim)].flat()
  return roles.findLast((role) => found.includes(role)) ?? 'none'
}

function requireName(claim: string, value: unknown, bytesMax: number): string {
  if (isName(value, bytesMax)) return value
  if (value === undefined) throw unexpectedClaim(claim, value)
  throw refusalFor(`"${claim}" must be a string of 1 to ${bytesMax} bytes without control characters`)
}

export function isName(value: unknown, bytesMax: number): value is string {
  return typeof value === 'string' && isUsableText(value, bytesMax)
}
