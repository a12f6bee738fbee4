/** Roles that a document grants: who may do what, and in which order grants and changes are stored. */
import { Doc, defineSchema, encodeBundle, list, lww } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { memoryStore } from '@joinery/storage/memory'
import type { Principal, Role, SessionRefusal, Store } from '@joinery/sync'
import { describe, expect, test } from 'vitest'
import type { DocumentService } from '../../src/document-service.ts'
import { createDocumentService } from '../../src/document-service.ts'
import type { DocumentAccess } from '../../src/features/sharing/types.ts'

const schema = defineSchema({ items: list<string>(), title: lww<string>() })
const tenantKey: Principal = { tenant: 'acme', node: 'backend', key: 'k1' }
const person = (name: string): Principal => ({ tenant: 'acme', node: name, subject: `user:${name}` })
const [anna, ben, eve] = [person('anna'), person('ben'), person('eve')]

const serviceOn = (store: Store = memoryStore()): DocumentService & { readonly access: DocumentAccess } =>
  createDocumentService({
    store,
    actor: newActor('server'),
    newIncarnation: () => 'life',
    nowMs: () => Date.now(),
  }) as DocumentService & { readonly access: DocumentAccess }

const value = { type: 'doc', value: { items: { type: 'rga', value: ['bread'] } } } as const
const push = (item: string) => ({
  type: 'doc' as const,
  since: { version: 0 },
  ops: [{ type: 'insert', path: ['items'], of: 'rga', index: 0, values: [item] }],
})

/** What comes of a request: the code of its refusal, or `ok`. */
const outcome = (request: Promise<unknown>): Promise<string> =>
  request.then(
    () => 'ok',
    (error: { code: string }) => error.code,
  )

/** Sends a change of a session, or the document with it, as after the server was restored from a backup. */
async function send(service: DocumentService, principal: Principal, mayRecover = false): Promise<string> {
  const { document } = await service.live.open(tenantKey, {
    id: 'plan',
    type: 'doc',
    actor: '',
    from: { by: 'nothing' },
  })
  const doc = new Doc({ schema, actor: newActor(principal.node), incarnation: document.incarnation || 'life' })
  const change = doc.change(({ items }) => items.push(principal.node)) as Uint8Array
  const payload = mayRecover ? doc.snapshot() : encodeBundle([change])
  const verdict = await document.submit({ principal, source: {}, type: 'doc', payload, mayRecover })
  document.release()
  return (verdict.refusal as SessionRefusal | undefined)?.code ?? 'ok'
}

test('taking away a role that a document does not grant changes nothing', async () => {
  const service = serviceOn()
  await service.put(anna, 'plan', value)
  await service.access.set({ ...eve, role: 'reader' }, 'plan', { who: 'user:eve', role: 'none' })
  expect((await service.access.list(anna, 'plan')).grants).toEqual([{ who: 'user:anna', role: 'owner' }])
})

/** What each role allows. */
const allowed: Readonly<Record<Role, readonly string[]>> = {
  none: [],
  reader: ['get', 'list', 'log'],
  commenter: ['get', 'list', 'log'],
  writer: ['get', 'list', 'log', 'ops', 'put', 'send'],
  owner: ['get', 'list', 'log', 'ops', 'put', 'send', 'recover', 'grant', 'delete'],
}

describe.each(Object.entries(allowed))('%s', (role, expected) => {
  test.each([
    ['by name', 'user:ben', ben],
    ['by group', 'group:design', { ...ben, groups: ['design'] }],
    ['as everybody', '*', ben],
    ['by key', 'key:k7', { tenant: 'acme', node: 'ben', key: 'k7', role: 'none' } satisfies Principal],
    ['by credential', 'user:nobody', { ...ben, role: role as Role }],
  ])('may do what the role allows: %s', async (_, who, caller: Principal) => {
    const store = memoryStore()
    const service = serviceOn(store)
    await service.put(tenantKey, 'plan', value)
    await service.access.set(tenantKey, 'plan', { who: 'user:anna', role: 'owner' })
    await service.access.set(tenantKey, 'plan', { who, role: role as Role })
    // The grants are in the store.
    const again = serviceOn(store)
    const listed = await again.list(caller, { limit: 10 })
    const logged = await again.tenantLog(caller, { since: 0, limit: 10 })
    const outcomes: Record<string, string> = {
      get: await outcome(again.get(caller, 'plan')),
      list: listed.documents.length === 1 && logged.ops.length > 0 ? 'ok' : 'PERMISSION_DENIED',
      log: await outcome(again.log(caller, 'plan', { since: { version: 0 }, limit: 10 })),
      ops: await outcome(again.ops(caller, 'plan', push('milk'))),
      put: await outcome(again.put(caller, 'plan', value)),
      send: await send(again, caller),
      recover: await send(again, caller, true),
      grant: await outcome(again.access.set(caller, 'plan', { who: 'user:eve', role: 'reader' })),
      delete: await outcome(again.remove(caller, 'plan')),
    }
    const done = Object.keys(outcomes).filter((name) => outcomes[name] === 'ok')
    expect(done).toEqual(expected)
    expect(new Set(Object.values(outcomes).map((code) => code.toUpperCase()))).toEqual(
      new Set([...(done.length > 0 ? ['OK'] : []), ...(done.length < 9 ? ['PERMISSION_DENIED'] : [])]),
    )
  })
})

test('each change of a grant is an entry of the log, with who gave it', async () => {
  const service = serviceOn()
  await service.put(anna, 'plan', value)
  const granted = await service.access.set(anna, 'plan', { who: 'user:ben', role: 'writer' })
  await service.ops(ben, 'plan', push('milk'))
  const taken = await service.access.set(anna, 'plan', { who: 'user:ben', role: 'none' })
  expect([granted.version, taken.version]).toEqual([2, 4])
  const { ops } = await service.log(anna, 'plan', { since: { version: 0 }, limit: 10 })
  expect(ops.map(({ op }) => op.type)).toEqual(['put', 'access', 'insert', 'access'])
  expect(ops[3]).toMatchObject({ node: 'anna', op: { who: 'user:ben', role: 'none', by: 'user:anna' } })
  expect(await outcome(service.ops(ben, 'plan', push('late')))).toBe('PERMISSION_DENIED')
})

test('grants are kept when history is compacted', async () => {
  const store = memoryStore()
  const service = serviceOn(store)
  await service.put(anna, 'plan', value)
  await service.access.set(anna, 'plan', { who: 'user:ben', role: 'reader' })
  await service.compact({ scope: {}, keepVersions: 0 })
  expect(await outcome(serviceOn(store).ops(ben, 'plan', push('milk')))).toBe('PERMISSION_DENIED')
})

test('the last owner stays, and everybody may leave', async () => {
  const { access, ...service } = serviceOn()
  await service.put(anna, 'plan', value)
  await access.set(anna, 'plan', { who: 'user:ben', role: 'writer' })
  expect(await outcome(access.set(anna, 'plan', { who: 'user:anna', role: 'none' }))).toBe('PRECONDITION_FAILED')
  expect(await outcome(access.set(tenantKey, 'plan', { who: 'user:anna', role: 'writer' }))).toBe('PRECONDITION_FAILED')
  expect(await outcome(access.set(ben, 'plan', { who: 'user:anna', role: 'none' }))).toBe('PERMISSION_DENIED')
  expect(await outcome(access.set(ben, 'plan', { who: 'user:ben', role: 'none' }))).toBe('ok')
  expect(await outcome(service.get(ben, 'plan'))).toBe('PERMISSION_DENIED')
  await access.set(anna, 'plan', { who: 'group:design', role: 'owner' })
  expect(await outcome(access.set(anna, 'plan', { who: 'user:anna', role: 'none' }))).toBe('ok')
})

test('a document whose last grant was taken away does not become open again', async () => {
  const service = serviceOn()
  await service.put(tenantKey, 'plan', value)
  await service.access.set(tenantKey, 'plan', { who: 'user:ben', role: 'writer' })
  await service.access.set(tenantKey, 'plan', { who: 'user:ben', role: 'none' })
  expect(await outcome(service.get(ben, 'plan'))).toBe('PERMISSION_DENIED')
  expect(await outcome(service.get(tenantKey, 'plan'))).toBe('ok')
})

test('a key that reaches some documents has no part in others', async () => {
  const service = serviceOn()
  const scoped = { ...tenantKey, documents: ['plans/*'] }
  expect(await outcome(service.put(scoped, 'plans/a', value))).toBe('ok')
  expect(await outcome(service.put(scoped, 'plan', value))).toBe('PERMISSION_DENIED')
})

test.each(['anna', 'user:', 'people:anna', 'user:a\nb', ''])('%j is nobody', async (who) => {
  const service = serviceOn()
  await service.put(anna, 'plan', value)
  expect(await outcome(service.access.set(anna, 'plan', { who, role: 'reader' }))).toBe('BODY_INVALID')
})
