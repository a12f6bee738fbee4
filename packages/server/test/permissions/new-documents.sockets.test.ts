/** Who owns a new document. */
import { defineSchema, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { identityOf, type PeopleServer, startPeople } from '../live/people.ts'

const schema = defineSchema({ title: text() })
const ANN_OWNS = [{ who: 'user:ann', role: 'owner' }]

async function createLive(at: PeopleServer, who: string): Promise<void> {
  const doc = at.client(who).open('plan', schema)
  await doc.ready
  doc.change(({ title }) => title.set('Salaries'))
  await doc.saved()
}

const createOverHttp = (at: PeopleServer, who: string) => at.call(who, 'PUT', 'docs/plan', { type: 'lww', value: 1 })
const statusFor = async (at: PeopleServer, who: string) => (await at.call(who, 'GET', 'docs/plan')).status

test.each([createLive, createOverHttp])('a new document belongs to its creator: %o', async (create) => {
  const at = await startPeople()
  await create(at, 'ann')
  expect((await at.call('backend', 'GET', 'docs/plan/access')).json.grants).toMatchObject(ANN_OWNS)
  expect([await statusFor(at, 'ann'), await statusFor(at, 'cy')]).toEqual([200, 403])
  expect((await at.call('cy', 'PUT', 'docs/plan/access/user:cy', { role: 'owner' })).status).toBe(403)
  await at.call('ann', 'PUT', 'docs/plan/access/user:cy', { role: 'reader' })
  expect(await statusFor(at, 'cy')).toBe(200)
})

test.each(['ann', 'backend'])('somebody who had opened the id does not receive what %s creates', async (who) => {
  const at = await startPeople()
  const waiting = at.client('cy').open('plan', schema)
  await waiting.loaded
  await createLive(at, who)
  await expect.poll(() => waiting.access.role).toBe('none')
  expect(`${waiting.root.title}`).toBe('')
})

test.each([createLive, createOverHttp])('what a back end creates is closed until it is shared: %o', async (create) => {
  const at = await startPeople()
  await create(at, 'backend')
  expect([await statusFor(at, 'backend'), await statusFor(at, 'ann')]).toEqual([200, 403])
  expect((await at.call('cy', 'PUT', 'docs/plan/access/user:cy', { role: 'owner' })).status).toBe(403)
  await at.call('backend', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  expect((await at.call('ann', 'GET', 'docs/plan/access')).json.grants).toEqual(ANN_OWNS)
  expect(await statusFor(at, 'cy')).toBe(403)
})

test('rules apply to what a back end creates', async () => {
  const at = await startPeople()
  await createLive(at, 'backend')
  await at.call('backend', 'PUT', 'access/rules', { documents: 'plan', who: 'user:ann', role: 'reader' })
  expect([await statusFor(at, 'ann'), await statusFor(at, 'cy')]).toEqual([200, 403])
})

test('a rule for everybody opens the documents of all people', async () => {
  const at = await startPeople()
  await at.call('backend', 'PUT', 'access/rules', { documents: '*', who: '*', role: 'writer' })
  await createLive(at, 'ann')
  expect([await statusFor(at, 'cy'), (await at.call('cy', 'DELETE', 'docs/plan')).status]).toEqual([200, 403])
})

/** Ann creates the plan as a member of a team, in which Ben is too. */
async function startTeam(create: typeof createLive | typeof createOverHttp, who = 'user:ann', ann = 'ann') {
  const at = await startPeople()
  const setRule = (who: string, role: string) =>
    at.call('backend', 'PUT', 'access/rules', { documents: 'p*', who, role })
  await setRule(who, 'writer')
  await setRule('user:ben', 'writer')
  await create(at, ann)
  const roleOf = async (person: string) =>
    (await at.call(person, 'GET', 'access/explain?document=plan&action=read')).json.role
  const grants = async () => (await at.call('backend', 'GET', 'docs/plan/access')).json.grants
  const removeAnn = () => at.call('backend', 'DELETE', `access/rules?documents=p*&who=${who}`)
  return { at, setRule, roleOf, grants, removeAnn }
}

test.each([createLive, createOverHttp])(
  'a creator owns a document only while a rule lets her write: %o',
  async (create) => {
    const { setRule, roleOf, grants, removeAnn } = await startTeam(create)
    expect([await roleOf('ann'), await grants()]).toEqual(['owner', ANN_OWNS])
    await setRule('user:ann', 'reader')
    expect([await roleOf('ann'), await grants()]).toEqual(['reader', []])
    await removeAnn()
    expect(await roleOf('ann')).toBe('none')
    await setRule('user:ann', 'writer')
    expect(await roleOf('ann')).toBe('owner')
  },
)

test('an open document stops following when the rule of its creator ends', async () => {
  const { at, removeAnn } = await startTeam(createLive)
  const [anns, bens] = [at.client('ann').open('plan', schema), at.client('ben').open('plan', schema)]
  await Promise.all([anns.loaded, bens.loaded])
  await removeAnn()
  bens.change(({ title }) => title.set('Without Ann'))
  await bens.saved()
  await expect.poll(() => anns.access.role).toBe('none')
  expect(`${anns.root.title}`).toBe('Salaries')
})

test('a creator who leaves a group loses what its rule gave her', async () => {
  const { roleOf } = await startTeam(createOverHttp, 'group:team', 'ann+team')
  expect([await roleOf('ann+team'), await roleOf('ann')]).toEqual(['owner', 'none'])
})

test.each([
  ['user:ann', 'ann'],
  ['group:team', 'ann+team'],
])('the invitations of a creator end with the rule for %s, and do not return with it', async (who, ann) => {
  const { at, setRule, removeAnn } = await startTeam(createOverHttp, who, ann)
  const { token } = (await at.call(ann, 'POST', 'docs/plan/invitations', { role: 'reader', uses: 2 })).json
  const accept = async (person: string) =>
    (await at.call(person, 'POST', 'docs/plan/access', { invitation: token })).status
  expect(await accept('cy')).toBe(200)
  await removeAnn()
  await setRule(who, 'writer')
  expect(await accept('dan')).toBe(403)
})

test('a creator cannot detach her role from the rule, but somebody else can grant it outright', async () => {
  const { at, setRule, roleOf, removeAnn } = await startTeam(createOverHttp)
  const grant = (by: string, who: string, role: string) => at.call(by, 'PUT', `docs/plan/access/user:${who}`, { role })
  const { token } = (await at.call('ann', 'POST', 'docs/plan/invitations', { role: 'owner' })).json
  await at.call('ann', 'POST', 'docs/plan/access', { invitation: token })
  await grant('ann', 'ann', 'owner')
  await grant('ann', 'ben', 'owner')
  await grant('ann', 'ann', 'writer')
  await removeAnn()
  expect(await roleOf('ann')).toBe('none')
  await setRule('user:ann', 'writer')
  await grant('ben', 'ann', 'owner')
  await removeAnn()
  expect(await roleOf('ann')).toBe('owner')
})

test('a former creator can be invited again', async () => {
  const { at, roleOf, removeAnn } = await startTeam(createOverHttp)
  await removeAnn()
  const { token } = (await at.call('backend', 'POST', 'docs/plan/invitations', { role: 'reader' })).json
  await at.call('ann', 'POST', 'docs/plan/access', { invitation: token })
  expect(await roleOf('ann')).toBe('reader')
})

test.each(['grant', 'rule'])('a %s for everybody does not raise the role of a token', async (kind) => {
  const at = await startPeople({
    authenticate: (_, { key }) => ({ ...identityOf(key!), ...(key === 'cy' && { role: 'reader' }) }),
  })
  await createOverHttp(at, 'ann')
  if (kind === 'grant') await at.call('ann', 'PUT', 'docs/plan/access/*', { role: 'owner' })
  else await at.call('backend', 'PUT', 'access/rules', { documents: '*', who: '*', role: 'owner' })
  expect([(await createOverHttp(at, 'ben')).status, (await createOverHttp(at, 'cy')).status]).toEqual([200, 403])
  expect((await at.call('cy', 'GET', 'access/rules')).status).toBe(403)
  await at.call('ann', 'PUT', 'docs/plan/access/user:cy', { role: 'writer' })
  expect((await createOverHttp(at, 'cy')).status).toBe(200)
})
