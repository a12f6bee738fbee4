/** A server changes keys and rules by what the store has, even before it has refreshed its own copy of them. */
import { randomBytes, randomUUID } from 'node:crypto'
import { actorId, HybridClock, replicaId } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { expect, test } from 'vitest'
import type { AuditLog } from '../../src/audit/audit.ts'
import { createDocumentService } from '../../src/document-service.ts'
import { openKeyRing } from '../../src/keys.ts'
import { openRuleBook } from '../../src/permissions/rule-book.ts'

const tenant = 'acme'
const backend = { tenant, node: 'backend' }
const ben = { documents: '*', who: 'user:ben' }

/** Nothing refreshes its keys and rules in the background. */
async function serverOn(store: Store, audit?: AuditLog) {
  const keys = await openKeyRing({ store, random: randomBytes, now: Date.now })
  const rules = await openRuleBook({ store, random: randomBytes })
  const actor = { id: actorId(replicaId('server'), randomBytes(12)), clock: new HybridClock(Date.now) }
  const parts = { store, keys, rules, actor, newIncarnation: randomUUID, nowMs: Date.now }
  return { keys, rules, service: createDocumentService({ ...parts, ...(audit && { audit }) }) }
}

async function twoServers(audit?: AuditLog) {
  const store = memoryStore()
  return { store, here: await serverOn(store, audit), there: await serverOn(store) }
}

test('a key that another server has just created can be revoked', async () => {
  const { store, here, there } = await twoServers()
  const { id } = await there.keys.create({ tenant, name: 'script' })
  expect(await here.keys.revoke(id)).toHaveProperty('revokedAt')
  expect((await serverOn(store)).keys.admits(id)).toBe(false)
})

test('revoking a key does not bring back the name that another server has erased', async () => {
  const { store, here, there } = await twoServers()
  const { id } = await here.keys.create({ tenant, name: 'user:ben' })
  await there.keys.refresh()
  await there.keys.revoke(id, { isErased: true })
  await here.keys.revoke(id)
  expect((await serverOn(store)).keys.list()).toMatchObject([{ id, name: '' }])
})

test('an erasure includes the key and the rule that another server has just created', async () => {
  const { store, here, there } = await twoServers()
  const { id } = await there.keys.create({ tenant, name: ben.who })
  await there.rules.set(tenant, { ...ben, role: 'owner' })
  const receipt = await here.service.people?.erase(backend, ben.who)
  expect(receipt?.erased).toMatchObject({ keys: 1, rules: 1 })
  const { keys, rules } = await serverOn(store)
  expect([keys.admits(id), rules.of(tenant)]).toEqual([false, []])
})

test('removing a new rule that keeps somebody out needs its audit line', async () => {
  const { store, here, there } = await twoServers({ record: () => Promise.reject(new Error('the disk is full')) })
  await there.rules.set(tenant, { ...ben, role: 'none' })
  await expect(here.service.rules?.removeRule(backend, ben)).rejects.toThrow()
  expect((await serverOn(store)).rules.of(tenant)).toHaveLength(1)
})
