import { defineSchema, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { identityOf, startPeople } from '../../../server/test/live/people.ts'
import {
  acceptInvitation,
  createInvitation,
  grantRole,
  listGrants,
  listInvitations,
  revokeInvitation,
  revokeRole,
} from '../../src/sharing.ts'

const schema = defineSchema({ title: text() })
const ID = 'plans/a b?#'
const refused = (code: string) => ({ code: 'CLIENT_REFUSED', problem: { code } })

async function start() {
  const at = await startPeople()
  const ann = at.client('ann')
  const doc = ann.open(ID, schema)
  await doc.ready
  doc.change((root) => root.title.insert(0, 'Plan'))
  await doc.saved()
  return { at, ann, doc }
}

test('an owner grants, lists and revokes roles', async () => {
  const { at, ann, doc } = await start()
  expect(await listGrants(ann, doc)).toEqual([{ who: 'user:ann', role: 'owner' }])
  await grantRole(ann, doc, 'user:ben', 'reader')
  await grantRole(ann, ID, 'group:a/b', 'writer')
  const ben = at.client('ben')
  expect(await listGrants(ben, ID)).toEqual(
    expect.arrayContaining([
      { who: 'user:ann', role: 'owner' },
      { who: 'user:ben', role: 'reader' },
      { who: 'group:a/b', role: 'writer' },
    ]),
  )
  await expect(grantRole(ben, ID, 'user:ben', 'owner')).rejects.toMatchObject(refused('PERMISSION_DENIED'))
  await revokeRole(ann, doc, 'user:ben')
  await expect(listGrants(ben, ID)).rejects.toMatchObject(refused('PERMISSION_DENIED'))
  await expect(revokeRole(ann, doc, 'user:ann')).rejects.toMatchObject(refused('PRECONDITION_FAILED'))
})

test('an invitation is accepted by a client that has no token yet, as often as it allows', async () => {
  const { at, ann } = await start()
  const before = Date.now()
  const { token, ...invitation } = await createInvitation(ann, ID, { role: 'writer', uses: 2, expiresInMs: 59_500 })
  expect(invitation).toMatchObject({ role: 'writer', uses: 2, by: 'user:ann' })
  expect(invitation.expiresAtMs).toBeGreaterThanOrEqual(before + 59_500)
  expect(invitation.expiresAtMs).toBeLessThanOrEqual(Date.now() + 60_000)
  const ben = at.client('ben', { auth: async () => 'ben' })
  expect(await acceptInvitation(ben, ID, token)).toEqual({ who: 'user:ben', role: 'writer' })
  expect(await listInvitations(ann, ID)).toEqual([{ ...invitation, uses: 1 }])
  await acceptInvitation(at.client('cy'), ID, token)
  await expect(acceptInvitation(at.client('dan'), ID, token)).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  expect(at.logged.join()).not.toContain(token)
})

test('a call waits for the first token, even if the server admits anonymous requests', async () => {
  const at = await startPeople({ authenticate: (_, { key }) => identityOf(key ?? 'backend') })
  await at.call('ann', 'PUT', 'docs/plan', { type: 'lww', value: 1 })
  const { token } = await createInvitation(at.client('ann'), 'plan', { role: 'writer' })
  const ben = at.client('ben', { auth: async () => 'ben' })
  expect(await acceptInvitation(ben, 'plan', token)).toEqual({ who: 'user:ben', role: 'writer' })
})

test('a revoked invitation is refused', async () => {
  const { at, ann } = await start()
  const { id, token } = await createInvitation(ann, ID, { role: 'reader' })
  await revokeInvitation(ann, ID, id)
  expect(await listInvitations(ann, ID)).toEqual([])
  await expect(acceptInvitation(at.client('ben'), ID, token)).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
})

test('mistakes are rejected', async () => {
  const { ann } = await start()
  for (const name of ['', '..', '\ud800', undefined as never]) {
    await expect(listGrants(ann, name)).rejects.toMatchObject({ code: 'CLIENT_ARGUMENT' })
    // A URL would drop "..", which turns this request into the deletion of the document.
    await expect(revokeRole(ann, ID, name)).rejects.toMatchObject({ code: 'CLIENT_ARGUMENT' })
  }
  await expect(grantRole(ann, ID, 'ben', 'reader')).rejects.toMatchObject(refused('BODY_INVALID'))
  await expect(grantRole(ann, 'missing', 'user:ben', 'reader')).rejects.toMatchObject(refused('NOT_FOUND'))
  const misspelled = { role: 'reader', expiresMs: 1000 } as const
  await expect(createInvitation(ann, ID, misspelled)).rejects.toMatchObject(refused('BODY_INVALID'))
})

test('a document that was refused is loaded once an invitation has been accepted', async () => {
  const { at, ann } = await start()
  const { token } = await createInvitation(ann, ID, { role: 'writer' })
  const ben = at.client('ben')
  await expect(ben.open(ID, schema).loaded).rejects.toThrow('no access')
  await acceptInvitation(ben, ID, token)
  const doc = ben.open(ID, schema)
  await doc.loaded
  expect([doc.access.role, `${doc.root.title}`]).toEqual(['writer', 'Plan'])
})
