// Integration test: starts servers for many scenarios.
/** Devices bring back what a restored server has lost, and nobody gets in whose role had ended. */
import { defineSchema, text } from '@joinery/core'
import { migrate } from '@joinery/storage/archive'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import type { AuditEntry, SyncServerOptions } from '../../src/index.ts'
import { startPeople } from '../live/people.ts'

const schema = defineSchema({ notes: text() })
const PLAN = 'docs/plan'

/** A server with one document, the devices of its people, and a backup. */
async function site() {
  const [store, backup] = [memoryStore(), memoryStore()]
  const media = new Map<string, MemoryMedium>()
  let at = await startPeople({ store })
  const call: typeof at.call = (...request) => at.call(...request)
  const open = (who: string, server = at) => {
    media.set(who, media.get(who) ?? memoryMedium())
    const storage = memoryStore({ medium: media.get(who) as MemoryMedium })
    const client = server.client(who, { storage })
    return { doc: client.open('plan', schema), close: () => client.close().then(() => storage.close()) }
  }
  const notesOf = async (who: string): Promise<string | number> => {
    const { status, json } = await call(who, 'GET', PLAN)
    return status === 200 ? json.value.notes : status
  }
  return {
    call,
    open,
    notesOf,
    /** Brings a device up to date, and appends text there. */
    async visit(who: string, added = ''): Promise<void> {
      const stored = await notesOf('backend')
      const { doc, close } = open(who)
      await doc.ready
      if (typeof stored === 'string') await expect.poll(() => doc.toJSON().notes).toBe(stored)
      if (added !== '') doc.change(({ notes }) => notes.insert(notes.length, added))
      await doc.saved()
      await close()
    },
    async grant(who: string, role: string, by = 'ann'): Promise<void> {
      const path = `${PLAN}/access/${who}`
      expect((await (role === 'none' ? call(by, 'DELETE', path) : call(by, 'PUT', path, { role }))).status).toBe(200)
    },
    backUp: () => migrate({ from: store, to: backup, nowMs: Date.now() }),
    async restore(options: SyncServerOptions = {}) {
      at = await startPeople({ store: backup, ...options })
      return at
    },
    access: async () => (await call('backend', 'GET', `${PLAN}/access`)).json,
  }
}

async function sharedAfterBackup(): ReturnType<typeof site> {
  const at = await site()
  await at.visit('ann', 'draft')
  await at.grant('user:ben', 'reader')
  await at.visit('ann', ', secret')
  await at.visit('ben')
  await at.visit('backend')
  return at
}

test.each(['ben', 'backend'])('a missing document comes back closed and without an owner from %s', async (who) => {
  const at = await sharedAfterBackup()
  const { logged } = await at.restore()
  at.open(who)
  await expect.poll(() => at.notesOf('backend')).toBe('draft, secret')
  expect(await at.notesOf('cleo')).toBe(403)
  expect(logged.join('')).toContain('was recovered but is closed')
  const closed = async () => (await at.call('backend', 'GET', 'access/closed')).json.documents
  expect(await closed()).toEqual([{ id: 'plan', grants: [], suspended: [] }])
  expect((await at.call('ben', 'GET', 'access/closed')).status).toBe(403)
  expect((await at.call('ben', 'PUT', `${PLAN}/access/user:ben`, { role: 'owner' })).status).toBe(403)
  await at.grant('user:ann', 'owner', 'backend')
  expect(await closed()).toEqual([])
  await at.grant('user:cleo', 'reader')
  expect(await at.notesOf('cleo')).toBe('draft, secret')
})

test('it is closed as well if only single changes come back', async () => {
  const at = await site()
  await at.visit('ann', 'secret')
  await at.grant('user:ben', 'reader')
  await at.visit('ann', '!')
  await at.restore({ policy: ({ action }) => action !== 'recover' || 'nobody speaks for others' })
  at.open('ann')
  await expect.poll(async () => `${await at.notesOf('backend')}`).toMatch(/^secret/)
  expect(await at.notesOf('cleo')).toBe(403)
})

test.each([
  ['user:ben', 'writer'],
  ['user:ben', 'owner'],
  ['group:design', 'reader'],
  ['*', 'reader'],
])('the role of %s as %s, which ended after the backup, reveals nothing later', async (who, role) => {
  const at = await site()
  await at.visit('ann', 'draft')
  await at.grant(who, role)
  await at.grant('user:cleo', 'writer')
  await at.backUp()
  await at.grant(who, 'none')
  await at.visit('ann', ', later')
  await at.restore()
  const ben = at.open('ben+design').doc
  await expect.poll(() => ben.toJSON().notes).toBe('draft')
  at.open('ann')
  await expect.poll(() => at.notesOf('ann')).toBe('draft, later')
  await expect.poll(() => ben.access.role).toBe('none')
  expect([ben.toJSON().notes, await at.notesOf('ben+design'), await at.notesOf('cleo')]).toEqual(['draft', 403, 403])
  const suspended = [
    { who, role },
    { who: 'user:cleo', role: 'writer' },
  ]
  expect(await at.access()).toMatchObject({ grants: [{ who: 'user:ann', role: 'owner' }], suspended })
  await at.grant('user:cleo', 'writer')
  await at.grant(who, 'none')
  expect(await at.access()).not.toHaveProperty('suspended')
  expect([await at.notesOf('ben+design'), await at.notesOf('cleo')]).toEqual([403, 'draft, later'])
})

test.each([true, false])('a rule that ended after the backup reveals nothing (in the backup: %s)', async (isSaved) => {
  const at = await site()
  const rule = { documents: 'pl*', who: 'user:ben' }
  const removeRule = () => at.call('backend', 'DELETE', `access/rules?${new URLSearchParams(rule)}`)
  await at.call('backend', 'PUT', 'access/rules', { ...rule, role: 'reader' })
  await at.call('backend', 'PUT', 'access/rules', { ...rule, who: 'group:design', role: 'writer' })
  await at.call('backend', 'PUT', 'access/rules', { documents: '*', who: 'user:root', role: 'owner' })
  if (!isSaved) await at.backUp()
  await at.visit('ann+design', 'draft')
  expect(await at.notesOf('ben')).toBe('draft')
  if (isSaved) await at.backUp()
  await removeRule()
  await at.visit('ann+design', ', later')
  await at.restore()
  at.open('ann+design')
  await expect.poll(() => at.notesOf('root')).toBe('draft, later')
  expect([await at.notesOf('ben'), await at.notesOf('cleo+design')]).toEqual([403, 403])
  const suspended = [{ who: 'rules', role: 'none' }]
  expect(await at.access()).toMatchObject({ grants: [{ who: 'user:ann', role: 'owner' }], suspended })
  await removeRule()
  await at.grant('rules', 'none', 'ann+design')
  expect([await at.notesOf('ben'), await at.notesOf('cleo+design')]).toEqual([403, 'draft, later'])
})

test('a document that was made offline is not taken for a lost one', async () => {
  const at = await site()
  await at.call('backend', 'PUT', 'access/rules', { documents: '*', who: '*', role: 'writer' })
  const stopped = await startPeople()
  await stopped.sync.close()
  const first = at.open('ann', stopped)
  await first.doc.ready
  first.doc.change(({ notes }) => notes.insert(0, 'offline'))
  await first.close()
  at.open('ann')
  await expect.poll(() => at.notesOf('ben')).toBe('offline')
})

test('a document that was shared after the backup is closed', async () => {
  const at = await site()
  await at.visit('ann', 'draft')
  await at.backUp()
  await at.grant('user:ben', 'reader')
  await at.visit('ann', ', secret')
  await at.restore()
  at.open('ann')
  await expect.poll(() => at.notesOf('ann')).toBe('draft, secret')
  expect(await at.notesOf('cleo')).toBe(403)
})

test('edits of devices alone close nothing', async () => {
  const at = await site()
  await at.visit('ann', 'draft')
  await at.grant('user:ben', 'writer')
  await at.backUp()
  await at.visit('ben', ', more')
  await at.visit('ann', '.')
  await at.restore()
  at.open('ann')
  await expect.poll(() => at.notesOf('ben')).toBe('draft, more.')
  expect(await at.access()).not.toHaveProperty('suspended')
})

test('a document comes back only when its closing is on record', async () => {
  const at = await sharedAfterBackup()
  const recorded: AuditEntry[] = []
  let attempts = 0
  const record = async (entry: AuditEntry): Promise<undefined> => {
    attempts += 1
    if (attempts === 1) throw new Error('no space')
    recorded.push(entry)
  }
  await at.restore({ audit: { record } })
  at.open('ann')
  await expect.poll(() => at.notesOf('ann')).toBe('draft, secret')
  expect(recorded).toMatchObject([{ event: 'document closed', document: 'plan', grants: { 'user:ann': 'owner' } }])
})

test.each([
  ['owner', 200],
  ['none', 403],
])('an invitation gives nothing while its document is closed; then its maker becomes %s', async (role, status) => {
  const at = await site()
  await at.visit('ann', 'draft')
  for (const who of ['user:eve', 'user:ben']) await at.grant(who, 'owner')
  const { token } = (await at.call('ben', 'POST', `${PLAN}/invitations`, { role: 'reader' })).json
  const accept = () => at.call('cleo', 'POST', `${PLAN}/access`, { invitation: token })
  await at.backUp()
  await at.grant('user:eve', 'none')
  await at.visit('ann', ', later')
  await at.restore()
  at.open('ann')
  await expect.poll(at.access).toHaveProperty('suspended')
  await at.grant('user:eve', 'none')
  expect(await accept()).toMatchObject({ status: 403, json: { title: 'The invitation cannot be used yet' } })
  expect(await at.notesOf('cleo')).toBe(403)
  expect((await at.call('ann', 'GET', `${PLAN}/invitations`)).json.invitations).toMatchObject([{ by: 'user:ben' }])
  await at.grant('user:ben', role)
  expect((await accept()).status).toBe(status)
})

test('an erasure removes a suspended role', async () => {
  const at = await site()
  await at.visit('ann', 'draft')
  await at.grant('user:ben', 'reader')
  await at.backUp()
  await at.grant('user:ben', 'none')
  await at.visit('ann', '!')
  await at.restore()
  at.open('ann')
  await expect.poll(at.access).toHaveProperty('suspended')
  await at.call('backend', 'DELETE', 'people/user:ben')
  expect(JSON.stringify(await at.access())).not.toContain('user:ben')
})

test('a writer by token brings back a missing document, which opens to nobody else', async () => {
  const at = await site()
  await at.visit('ann', 'draft')
  await at.grant('user:ben', 'writer')
  await at.visit('ben', ', more')
  const writer = (user: string) => ({ tenant: 'acme', user, ...(user === 'ben' && { role: 'writer' as const }) })
  await at.restore({ authenticate: (_, { key = '' }) => writer(key) })
  at.open('ben')
  await expect.poll(() => at.notesOf('ben')).toBe('draft, more')
  expect(await at.notesOf('cleo')).toBe(403)
})
