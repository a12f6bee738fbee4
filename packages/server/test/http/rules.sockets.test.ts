/**
 * Rules of a tenant: who may do what in documents that match a pattern, down to fields, and what `explain` says of it.
 */
import { defineSchema, lww } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { describe, expect, test } from 'vitest'
import { explanation, ruleList } from '../../src/http/schemas/answers.ts'
import { type PeopleServer, startPeople } from '../live/people.ts'

const schema = defineSchema({ title: lww<string>(), comments: lww<string>() })
const design = { documents: 'plans/*', who: 'group:design', role: 'writer' }
const fields = { settings: 'owner', comments: 'commenter' }
const everybody = { documents: 'plans/*', who: '*', role: 'commenter', fields }

const set = (at: PeopleServer, rule: object, who = 'backend') => at.call(who, 'PUT', 'access/rules', rule)
const put = (at: PeopleServer, who: string, id: string) =>
  at.call(who, 'PUT', `docs/${encodeURIComponent(id)}`, { type: 'doc', value: {} })
const write = (at: PeopleServer, who: string, id: string, field: string) => {
  const ops = [{ path: [field], of: 'lww', set: who }]
  return at.call(who, 'POST', `docs/${encodeURIComponent(id)}/ops`, { type: 'doc', ops })
}

async function withRules() {
  const at = await startPeople()
  await put(at, 'backend', 'plans/old')
  await set(at, design)
  const { json } = await set(at, everybody)
  expect(ruleList.safeParse(json).error).toBeUndefined()
  expect(json.rules).toEqual([design, everybody])
  return at
}

test('without rules everybody may create documents; with them, only writers may', async () => {
  const at = await startPeople()
  expect((await put(at, 'eve', 'notes/1')).status).toBe(201)
  await set(at, design)
  expect((await put(at, 'eve', 'notes/2')).status).toBe(403)
  expect((await at.call('eve', 'GET', 'docs/notes%2F1')).status).toBe(200)
  expect((await at.call('backend', 'GET', 'docs')).json.documents).toHaveLength(1)
  const { json } = await at.call('backend', 'DELETE', 'access/rules?documents=plans/*&who=group:design')
  expect(json).toEqual({ rules: [] })
  expect((await put(at, 'eve', 'notes/2')).status).toBe(403)
})

test('who creates a document owns it', async () => {
  const at = await withRules()
  expect((await put(at, 'ben+design', 'plans/new')).status).toBe(201)
  const { json } = await at.call('ben+design', 'GET', 'docs/plans%2Fnew/access')
  expect(json.grants).toEqual([{ who: 'user:ben', role: 'owner' }])
  expect((await write(at, 'ben+design', 'plans/new', 'settings')).status).toBe(200)
  expect((await at.call('ben+design', 'DELETE', 'docs/plans%2Fnew')).status).toBe(200)
})

describe('fields', () => {
  test.each([
    ['eve', 'comments', 200],
    ['eve', 'title', 403],
    ['eve', 'settings', 403],
    ['ben+design', 'comments', 200],
    ['ben+design', 'title', 200],
    ['ben+design', 'settings', 403],
    ['backend', 'settings', 200],
  ])('%s writes %s: %i, as explained', async (who, field, status) => {
    const at = await withRules()
    expect((await write(at, who, 'plans/old', field)).status).toBe(status)
    const { json } = await at.call(who, 'GET', `access/explain?document=plans/old&action=write&field=${field}`)
    expect(explanation.safeParse(json).error).toBeUndefined()
    expect(json.allowed).toBe(status === 200)
  })

  test('a client knows which it may write', async () => {
    const at = await withRules()
    const doc = at.client('eve').open('plans/old', schema)
    await expect.poll(() => doc.access.role).toBe('commenter')
    expect([doc.access.mayWrite(['title']), doc.access.mayWrite(['comments']), doc.access.mayWrite()]).toEqual([
      false,
      true,
      true,
    ])
    doc.change(({ comments }) => comments.set('fine'))
    await doc.saved()
    doc.change(({ title }) => title.set('mine'))
    await expect.poll(() => doc.refused.list).toHaveLength(1)
    expect(doc.refused.list[0]?.message).toContain('the role writer')
  })
})

test('explain says which rule or grant decides', async () => {
  const at = await withRules()
  const ask = async (who: string, query: string) => (await at.call(who, 'GET', `access/explain?${query}`)).json
  const about = 'document=plans/old&action=write'
  expect(await ask('backend', `${about}&who=user:ben&groups=design,ops`)).toEqual({
    allowed: true,
    role: 'writer',
    reason: 'a rule for plans/* gives it to group:design',
    source: { by: 'rule', rule: design },
    storeId: expect.any(String),
  })
  expect(await ask('backend', `${about}&who=user:ben&anyGroup=true`)).toMatchObject({ role: 'writer' })
  await at.call('backend', 'PUT', 'docs/plans%2Fold/access/user:eve', { role: 'owner' })
  expect(await ask('eve', about)).toMatchObject({ allowed: true, source: { by: 'grant', who: 'user:eve' } })
  expect(await ask('eve', `${about}&who=user:ben`)).toMatchObject({ allowed: false, role: 'commenter' })
  expect(await ask('ben', `${about}&who=user:eve`)).toMatchObject({ status: 403, code: 'PERMISSION_DENIED' })
  expect(await ask('eve', 'document=other&action=read')).toMatchObject({ allowed: false, source: { by: 'nobody' } })
})

test('only owners of all documents see and change rules', async () => {
  const at = await withRules()
  expect((await set(at, design, 'ben+design')).status).toBe(403)
  expect((await at.call('ben+design', 'GET', 'access/rules')).status).toBe(403)
  await set(at, { documents: '*', who: 'user:ben', role: 'owner' })
  expect((await set(at, design, 'ben')).status).toBe(200)
})

test('a change of rules acts on open documents at once', async () => {
  const at = await withRules()
  const doc = at.client('ben+design').open('plans/old', schema)
  await expect.poll(() => doc.access.role).toBe('writer')
  await set(at, { ...design, role: 'reader' })
  await expect.poll(() => doc.access.role).toBe('commenter')
  await set(at, { ...everybody, role: 'none' })
  await expect.poll(() => doc.access.role).toBe('reader')
})

test('rules are kept in the store', async () => {
  const medium = memoryMedium()
  const store = memoryStore({ medium })
  const first = await startPeople({ store })
  await set(first, everybody)
  await first.sync.close()
  await store.close()
  const at = await startPeople({ store: memoryStore({ medium }) })
  expect((await at.call('backend', 'GET', 'access/rules')).json.rules).toEqual([everybody])
})

test.each([
  [{ ...design, who: 'design' }],
  [{ ...design, role: 'boss' }],
  [{ ...design, documents: '' }],
  [{ ...design, fields: { settings: 'boss' } }],
  [{ ...design, more: 1 }],
])('%j is no rule', async (rule) => {
  const at = await startPeople()
  expect(await set(at, rule)).toMatchObject({ status: 400, json: { code: 'BODY_INVALID' } })
  expect((await at.call('eve', 'GET', 'docs')).status).toBe(200)
})

test('a rule for everybody without a role restricts the fields of those who have a grant', async () => {
  const at = await startPeople()
  await put(at, 'backend', 'plans/a')
  await set(at, { ...everybody, role: 'none' })
  await at.call('backend', 'PUT', 'docs/plans%2Fa/access/user:ben', { role: 'writer' })
  await at.call('backend', 'PUT', 'docs/plans%2Fa/access/user:cy', { role: 'commenter' })
  const status = async (who: string, field: string) => (await write(at, who, 'plans/a', field)).status
  expect([await status('ben', 'title'), await status('ben', 'settings')]).toEqual([200, 403])
  expect([await status('cy', 'comments'), await status('eve', 'comments')]).toEqual([200, 403])
})

test.each(['backend:1', 'any text'])('a repetition under the key %j undoes no later change', async (key) => {
  const at = await startPeople()
  const removal = 'access/rules?documents=plans/*&who=group:design'
  const add = (rule: object) => at.call('backend', 'PUT', 'access/rules', rule, { 'Idempotency-Key': key })
  const remove = () => at.call('backend', 'DELETE', removal, undefined, { 'Idempotency-Key': `${key}0` })
  const rules = async () => (await at.call('backend', 'GET', 'access/rules')).json.rules
  await add(design)
  await remove()
  expect([(await add(design)).json.rules, await rules()]).toEqual([[design], []])
  await set(at, design)
  expect([(await remove()).json.rules, await rules()]).toEqual([[], [design]])
  expect((await add(everybody)).json.code).toBe('IDEMPOTENCY_MISMATCH')
})
