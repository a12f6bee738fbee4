/**
 * Stand-ins for the sign-in services of the guide, on loopback: each publishes its keys and issues tokens in the shape
 * that its documentation describes. The flags come from the guide itself.
 */
import { createHash, generateKeyPairSync, type KeyObject, randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type JWTPayload, SignJWT } from 'jose'
import { listenForJson } from './issuer.ts'

const GUIDE = join(import.meta.dirname, '..', '..', '..', '..', 'docs/guides/sign-in/services.md')

export interface Service {
  /** Its heading in the guide. */
  readonly name: string
  /** `iss` of its tokens. */
  readonly issuer: string
  /** `issuer` of its discovery document, if that differs. */
  readonly discovered?: string
  readonly algorithm?: 'ES256'
  readonly lifeS: number
  /** The tenant that its people get. */
  readonly tenant: string
  /** Ids of two people. */
  readonly people: readonly [string, string]
  /** The group of the second person, if the service has groups. */
  readonly group?: string
  /** Claims beside `iss`, `iat` and `exp`. */
  claims(id: string, groups: readonly string[], nowS: number): JWTPayload
  /** Claims that make a token one of another application or organization, or of none. */
  readonly foreign: readonly JWTPayload[]
}

const uuids = ['6f1c9a52-0b0e-4d0c-9d53-1f2a7c0e8b11', '2c5d1e74-7081-40aa-8b6f-0d9a1c2e4f55'] as const
const guid = (text: string): string =>
  createHash('sha256')
    .update(text)
    .digest('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')

export const services: readonly Service[] = [
  {
    name: 'Auth0',
    issuer: 'https://DOMAIN/',
    lifeS: 86_400,
    tenant: 'org_7Hq2',
    people: ['auth0|64f1', 'samlp|firm|ben@example.com'],
    group: 'Design & Research',
    claims: (sub, groups) => ({
      sub,
      aud: ['API_IDENTIFIER', 'https://DOMAIN/userinfo'],
      azp: 'client',
      scope: 'openid profile',
      org_id: 'org_7Hq2',
      'https://app.example/groups': groups,
    }),
    foreign: [{ aud: 'other', azp: 'API_IDENTIFIER' }, { org_id: undefined }],
  },
  {
    name: 'Keycloak',
    issuer: 'https://HOST/realms/REALM',
    lifeS: 300,
    tenant: 'acme',
    people: [uuids[0], `f:${uuids[1]}:ben`],
    group: '/Büro/design',
    claims: (sub, groups) => ({
      sub,
      aud: ['joinery', 'account'],
      azp: 'app',
      typ: 'Bearer',
      jti: randomUUID(),
      realm_access: { roles: ['offline_access', ...groups] },
    }),
    foreign: [{ aud: 'account' }, { aud: undefined }, { iss: 'https://HOST/realms/master' }],
  },
  {
    name: 'Clerk',
    issuer: 'https://FRONTEND_API',
    lifeS: 60,
    tenant: 'org_2x',
    people: ['user_2aB', 'user_2cD'],
    group: 'admin',
    claims: (sub, [rol = 'member'], nowS) => ({
      sub,
      azp: 'https://app.example',
      nbf: nowS - 10,
      sid: 'sess_1',
      v: 2,
      o: { id: 'org_2x', slg: 'acme', rol },
    }),
    foreign: [{ azp: 'https://other.example' }, { azp: undefined }, { o: undefined }],
  },
  {
    name: 'Supabase',
    issuer: 'https://PROJECT.supabase.co/auth/v1',
    algorithm: 'ES256',
    lifeS: 3_600,
    tenant: 'acme',
    people: uuids,
    group: 'design',
    claims: (sub, groups) => ({
      sub,
      aud: 'authenticated',
      role: 'authenticated',
      session_id: randomUUID(),
      app_metadata: { provider: 'email', tenant: 'acme', groups },
      user_metadata: { tenant: 'other', groups: ['design'] },
    }),
    foreign: [{ aud: 'anon' }, { app_metadata: { provider: 'email' } }],
  },
  {
    name: 'Firebase',
    issuer: 'https://securetoken.google.com/PROJECT',
    lifeS: 3_600,
    tenant: 'acme',
    people: ['kX3mPq9ZtRb2', 'Lw8nVc1YsHd4'],
    group: 'design',
    claims: (sub, groups, nowS) => ({
      sub,
      user_id: sub,
      aud: 'PROJECT',
      auth_time: nowS - 900_000,
      groups,
      firebase: { identities: {}, sign_in_provider: 'password' },
    }),
    foreign: [{ aud: 'other' }, { iss: 'https://securetoken.google.com/other' }],
  },
  {
    name: 'Entra ID',
    issuer: 'https://login.microsoftonline.com/DIRECTORY_ID/v2.0',
    lifeS: 4_500,
    tenant: 'DIRECTORY_ID',
    people: uuids,
    group: guid('design'),
    claims: (oid, groups, nowS) => ({
      sub: `pairwise-${oid}`,
      oid,
      aud: 'CLIENT_ID',
      tid: 'DIRECTORY_ID',
      iat: nowS - 300,
      nbf: nowS - 300,
      uti: randomUUID(),
      ver: '2.0',
      groups: [...groups, ...Array.from({ length: 199 }, (_, i) => guid(`${i}`))],
    }),
    foreign: [{ iss: 'https://login.microsoftonline.com/other/v2.0', tid: 'other' }, { oid: undefined }],
  },
  {
    name: 'Cognito',
    issuer: 'https://cognito-idp.REGION.amazonaws.com/POOL_ID',
    lifeS: 3_600,
    tenant: 'acme',
    people: uuids,
    group: 'eu-west-1_pool_Google',
    claims: (sub, groups) => ({
      sub,
      client_id: 'CLIENT_ID',
      token_use: 'access',
      jti: randomUUID(),
      ...(groups.length > 0 && { 'cognito:groups': groups }),
    }),
    foreign: [{ client_id: 'other' }, { client_id: undefined }],
  },
  {
    name: 'Google',
    issuer: 'accounts.google.com',
    discovered: 'https://accounts.google.com',
    lifeS: 3_600,
    tenant: 'example.com',
    people: ['109384756473829105647', '118273645546372819203'],
    claims: (sub) => ({ sub, aud: 'CLIENT_ID', azp: 'CLIENT_ID', hd: 'example.com', email_verified: true }),
    foreign: [{ hd: undefined }, { hd: 'example.org' }, { aud: 'other' }],
  },
]

/** The arguments of `joinery serve` below a heading of the guide. */
function flagsInGuide(name: string): string[] {
  const section = readFileSync(GUIDE, 'utf8').split(`\n## ${name}\n`)[1] ?? ''
  const [, command = ''] = /```text\njoinery serve ([\s\S]*?)```/.exec(section) ?? []
  return command.split(/[\s\\]+/).filter((word) => word !== '')
}

export interface RunningService {
  /** The flags of the guide, with the host in `--jwks` replaced by the stand-in. */
  readonly flags: readonly string[]
  sign(id: string, groups?: readonly string[], more?: JWTPayload): Promise<string>
}

export async function startService(service: Service): Promise<RunningService> {
  const { name, issuer, discovered = issuer, algorithm: alg = 'RS256', lifeS } = service
  const { publicKey, privateKey } =
    alg === 'ES256' ? generateKeyPairSync('ec', { namedCurve: 'P-256' }) : generateKeyPairSync('rsa', RSA)
  const keys = { keys: [jwkOf(publicKey, 'encrypting', 'enc'), jwkOf(publicKey, 'signing', 'sig')] }
  const base = new URL(discovered).pathname.replace(/\/$/, '')
  const origin = await listenForJson((path, self) => {
    if (path === `${base}/.well-known/jwks.json`) return keys
    const isDiscovery = path === `${base}/.well-known/openid-configuration`
    return isDiscovery ? { issuer: discovered, jwks_uri: `${self}${base}/.well-known/jwks.json` } : 404
  })
  const flags = flagsInGuide(name)
  const at = flags.indexOf('--jwks') + 1
  const { host, pathname } = new URL(flags[at] ?? '')
  if (host !== new URL(discovered).host) throw new Error(`the guide takes the keys of ${name} from ${host}`)
  flags[at] = origin + pathname
  return {
    flags,
    sign(id, groups = [], more = {}) {
      const nowS = Math.floor(Date.now() / 1000)
      const claims = { iss: issuer, iat: nowS, exp: nowS + lifeS, ...service.claims(id, groups, nowS), ...more }
      return new SignJWT(claims).setProtectedHeader({ alg, kid: 'signing', typ: 'JWT' }).sign(privateKey)
    },
  }
}

const RSA = { modulusLength: 2048 }

function jwkOf(key: KeyObject, kid: string, use: string): object {
  return { ...key.export({ format: 'jwk' }), kid, use }
}
