/** Append-only lists of public keys. */
import { migrate } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import { missedTurn } from '@joinery/sync/internal'
import { expect, test } from 'vitest'
import { overriding } from '../../src/documents/watched-store.ts'
import { replaceLostSettings } from '../../src/recovery/left-out.ts'
import { startPeople } from '../live/people.ts'

const ANNA = 'identities/user%3Aanna'
const first = { at: 0, entries: ['a', 'b'] }

test('people append to their own identity, and the whole tenant reads it', async () => {
  const { call, sync } = await startPeople()
  const { storeId, identities } = sync.service
  await call('backend', 'PUT', 'access/rules', { documents: '*', who: 'user:boss', role: 'owner' })
  expect((await call('ben', 'GET', ANNA)).json).toEqual({ length: 0, entries: [], storeId })
  for (const who of ['ben', 'boss']) expect((await call(who, 'POST', ANNA, first)).status).toBe(403)
  const limited = { tenant: 'acme', node: 'kiosk', documents: ['menu'] }
  await expect(identities?.append(limited, 'user:anna', first)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' })
  expect((await call('anna', 'POST', ANNA, first)).json).toEqual({ length: 2, storeId })
  for (const at of [0, 3]) {
    expect((await call('anna', 'POST', ANNA, { at, entries: ['x'] })).json.code).toBe('PRECONDITION_FAILED')
  }
  await call('backend', 'POST', ANNA, { at: 2, entries: ['c'] })
  expect((await call('ben', 'GET', `${ANNA}?from=1`)).json).toMatchObject({ length: 3, entries: ['b', 'c'] })
  expect((await call('other:ben', 'GET', ANNA)).json.length).toBe(0)
  expect((await call('ben', 'GET', 'identities/group:all')).json.code).toBe('ID_INVALID')
})

test('entries and lists are limited', async () => {
  const { call } = await startPeople()
  const append = async (at: number, ...entries: string[]) => (await call('anna', 'POST', ANNA, { at, entries })).json
  const largest = 'x'.repeat(131_072)
  expect(await append(0, `${largest}x`)).toMatchObject({ code: 'LIMIT_EXCEEDED' })
  expect(await append(0, ...Array(15).fill(largest))).toMatchObject({ length: 15 })
  expect(await append(15, largest)).toMatchObject({ code: 'LIMIT_EXCEEDED' })
})

test('an append is refused if the lock of a shared store is unavailable', async () => {
  const { call } = await startPeople({ store: overriding(memoryStore(), { turn: async () => missedTurn }) })
  expect((await call('anna', 'POST', ANNA, first)).json.code).toBe('OVERLOADED')
})

test('an identity is copied with the store, shown with its person, and erased', async () => {
  const [store, backup] = [memoryStore(), memoryStore()]
  await (await startPeople({ store })).call('anna', 'POST', ANNA, first)
  await migrate({ from: store, to: backup, nowMs: Date.now() })
  const { call } = await startPeople({ store: backup })
  expect((await call('backend', 'GET', 'docs')).json.documents).toEqual([])
  expect((await call('anna', 'GET', 'people/user:anna')).json.identity).toEqual(first.entries)
  await call('backend', 'DELETE', 'people/user:anna')
  expect(await backup.values('identity/')).toEqual([])
})

test('a damaged identity locks nobody out', () => {
  const damage = { records: [{ type: 'value', id: 'identity/acme/00' }] } as const
  const lost = replaceLostSettings(new Map([['rules-changed', '1']]), { damage, tenants: new Set(['acme']), nowMs: 0 })
  expect(lost.closedTenants).toEqual([])
})
