/** A minimal sign-in: everybody who knows the access code gets a token for the same user. */
import { createHash, timingSafeEqual } from 'node:crypto'
import { SignJWT } from 'jose'
import { tenant } from '../src/tenant.ts'
import type { Env } from './env.ts'

const issuer = 'my-app'
const audience = 'joinery'
/** Attempts are not rate-limited, so the code must be too long to guess. */
const SECRET_LENGTH_MIN = 32

const digest = (text: string) => createHash('sha256').update(text).digest()

/** How the sync server verifies the tokens of `issueToken`. */
export function tokenOptions({ TOKEN_SECRET: secret }: Env) {
  return secret ? { secret, issuer, audience } : undefined
}

/** Exchanges the access code for a short-lived token. */
export async function issueToken(request: Request, { ACCESS_CODE = '', TOKEN_SECRET = '' }: Env): Promise<Response> {
  if (ACCESS_CODE.length < SECRET_LENGTH_MIN || TOKEN_SECRET.length < SECRET_LENGTH_MIN) {
    return new Response(`ACCESS_CODE and TOKEN_SECRET need at least ${SECRET_LENGTH_MIN} characters.`, { status: 503 })
  }
  const sent = request.headers.get('Authorization') ?? ''
  if (!timingSafeEqual(digest(sent), digest(`Bearer ${encodeURIComponent(ACCESS_CODE)}`))) {
    return new Response('The access code is wrong.', { status: 401 })
  }
  const token = await new SignJWT({ iss: issuer, aud: audience, sub: 'guest', tenant, jti: crypto.randomUUID() })
    .setProtectedHeader({ alg: 'HS256' })
    .setIssuedAt()
    .setExpirationTime('1h')
    .sign(new TextEncoder().encode(TOKEN_SECRET))
  return new Response(token, { headers: { 'Cache-Control': 'no-store' } })
}
