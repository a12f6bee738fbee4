/** A server with sign-in and default settings, and every kind of caller that it can meet. */
import { createHash, randomBytes } from 'node:crypto'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { memoryStore } from '@joinery/storage/memory'
import { includesRole, type Role } from '@joinery/sync'
import { SignJWT } from 'jose'
import { pino } from 'pino'
import { expect } from 'vitest'
import { createSyncServer } from '../../src/index.ts'
import { type KeyOptions, openKeyRing } from '../../src/keys.ts'

export const TENANT = 'acme'
/** Occurs in every document, in its id, and in its file. */
export const SECRET = 'merger'
export const FILE = Buffer.from(`The ${SECRET}`)
export const HASH = createHash('sha256').update(FILE).digest('hex')

/** What it takes to be let through: a role in the document, or one of the standings of a `Caller`. */
export type Need = Role | Standing | 'nothing'
type Standing = 'tenant' | 'administrator' | 'unrestricted' | 'any tenant' | 'console' | 'operator'

export interface Caller {
  readonly name: string
  /** A token or an API key. */
  readonly credential: string
  /** The role in the documents of `createDocument`. */
  readonly role: Role
  readonly standings: readonly Standing[]
}

export function meets({ role, standings }: Caller, need: Need): boolean {
  if (need === 'nothing') return true
  const isRole = ['reader', 'commenter', 'writer', 'owner'].includes(need)
  return isRole ? includesRole(role, need as Role) : standings.includes(need as Standing)
}

const ROLES = ['reader', 'commenter', 'writer', 'owner'] as const

export async function startSite() {
  const [store, secret] = [memoryStore(), randomBytes(32)]
  const ring = await openKeyRing({ store, random: randomBytes, now: Date.now })
  const token = (user: string, claims = {}) =>
    new SignJWT({ tenant: TENANT, ...claims })
      .setProtectedHeader({ alg: 'HS256' })
      .setIssuer('login')
      .setAudience('app')
      .setSubject(user)
      .setIssuedAt()
      .setExpirationTime('1h')
      .sign(secret)
  const person = async (name: string, role: Role, claims = {}): Promise<Caller> => {
    const credential = await token(name.replaceAll(' ', '-'), claims)
    return { name, credential, role, standings: 'tenant' in claims ? [] : ['tenant'] }
  }
  const key = async (name: string, options: Partial<KeyOptions>, role: Role, ...standings: Standing[]) => {
    const made = await ring.create({ tenant: TENANT, name, ...options })
    if (name === 'revoked key') await ring.revoke(made.id)
    return { name, credential: made.key, role, standings }
  }
  const backEnd = await key('key', {}, 'owner', 'tenant', 'administrator', 'unrestricted', 'any tenant', 'console')
  const callers: readonly Caller[] = [
    { name: 'nobody', credential: '', role: 'none', standings: [] },
    await person('stranger', 'none'),
    await person('stranger with a role claim', 'none', { role: 'owner' }),
    await person('removed member', 'none'),
    { ...(await person('owner', 'none', { tenant: 'other' })), name: 'namesake in another tenant' },
    ...(await Promise.all(ROLES.map((role) => person(role, role)))),
    backEnd,
    await key('reader key', { role: 'reader' }, 'reader', 'tenant'),
    await key('commenter key', { role: 'commenter' }, 'commenter', 'tenant'),
    await key('writer key', { role: 'writer' }, 'writer', 'tenant'),
    await key('owner key', { role: 'owner' }, 'owner', 'tenant', 'administrator'),
    await key('key without a role', { role: 'none' }, 'none', 'tenant'),
    await key('key for other documents', { documents: ['other/*'] }, 'none', 'tenant'),
    await key('key of a device', { node: 'device' }, 'none', 'tenant'),
    await key('key of another tenant', { tenant: 'other' }, 'none', 'any tenant'),
    await key('operator key', { tenant: '', isOperator: true }, 'none', 'any tenant', 'console', 'operator'),
    await key('revoked key', {}, 'none'),
  ]
  const readerKey = ring.list(TENANT).find(({ name }) => name === 'reader key')!
  const sync = await createSyncServer({
    store,
    files: 'memory:',
    logger: pino({ level: 'silent' }),
    tokens: { secret, issuer: 'login', audience: 'app' },
    console: true,
  })
  const listener = createServer(sync.handler).on('upgrade', sync.upgrade)
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve))
  const host = `127.0.0.1:${(listener.address() as AddressInfo).port}`

  /** Returns the status and the body, or of a stream its first part. */
  async function call({ credential }: Caller, method: string, path: string, body?: object) {
    const isBytes = body instanceof Uint8Array
    const response = await sync.fetch(
      new Request(`http://${host}${path}`, {
        method,
        headers: {
          ...(credential && { 'X-API-Key': credential }),
          'X-Tenant-ID': TENANT,
          'X-Node-ID': 'device',
          ...(body && { 'Content-Type': isBytes ? 'application/octet-stream' : 'application/json' }),
          ...(isBytes && { 'Content-Length': `${body.length}` }),
        },
        ...(body && { body: isBytes ? body : JSON.stringify(body) }),
      }),
    )
    const { status, headers } = response
    if (!headers.get('content-type')?.includes('event-stream')) return { status, text: await response.text() }
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
    let text = ''
    while (!text.includes('data:')) text += (await reader.read()).value
    await reader.cancel()
    return { status, text }
  }

  async function must(caller: Caller, method: string, path: string, body?: object) {
    const { status, text } = await call(caller, method, path, body)
    expect(status, `${method} ${path}: ${text}`).toBeLessThan(300)
    return JSON.parse(text)
  }

  const owner = callers.find(({ name }) => name === 'owner')!
  let documents = 0

  /** Creates a document as `owner`, who shares it, and then removes one of its owners. */
  async function createDocument(): Promise<string> {
    const id = `${SECRET}-${++documents}`
    const path = `/v1/docs/${id}`
    const ops = [
      { path: ['title'], of: 'lww', set: SECRET },
      { path: ['body'], of: 'richtext', type: 'set', markdown: `About the ${SECRET}` },
    ]
    await must(owner, 'POST', `${path}/ops`, { type: 'doc', ops })
    await must(owner, 'PUT', `${path}/files/${HASH}`, FILE)
    for (const role of ROLES.slice(0, -1)) await must(owner, 'PUT', `${path}/access/user:${role}`, { role })
    for (const who of ['user:removed-member', `key:${readerKey.id}`])
      await must(owner, 'PUT', `${path}/access/${who}`, { role: 'owner' })
    await must(owner, 'DELETE', `${path}/access/user:removed-member`)
    return id
  }

  async function close(): Promise<void> {
    await sync.close()
    listener.closeAllConnections()
    await new Promise((resolve) => listener.close(resolve))
  }

  return { callers, owner, backEnd, store, wsUrl: `ws://${host}/v1/sync`, call, must, createDocument, close }
}
