// Integration test: starts servers for many scenarios.
import { migrateDocuments } from '@joinery/client'
import { defineMigration, defineSchema, lww } from '@joinery/core'
import { describeSchemas } from '@joinery/core/json-schema'
import { expect, test } from 'vitest'
import { startPeople } from '../live/people.ts'
import { startTeam } from '../live/team.ts'
import { DOC, issue, openIssue, read, startIssues } from './support.ts'

const constraints = {
  properties: { status: { type: 'string', enum: ['open', 'done'] }, title: { maxLength: 10 }, body: { maxLength: 5 } },
}

test('an edit that breaks a constraint is refused, over HTTP and from the SDK', async () => {
  const at = await startIssues({ schema: issue, constraints })
  await at.call('backend', 'PUT', DOC, { value: { status: 'open', body: '**Hello**' } })
  const refused = await at.call('backend', 'PUT', DOC, { value: { status: 'lost' } })
  expect(refused.json).toMatchObject({ code: 'VALUE_INVALID', detail: expect.stringContaining('/status') })
  const [doc, other] = [await openIssue(at), await openIssue(at)]
  doc.change(({ title }) => title.set('Short'))
  doc.change(({ title }) => title.append(' and too long'))
  other.change(({ status }) => status.set('done'))
  await expect(doc.saved()).rejects.toThrow('the value at /title must NOT have more than 10 characters')
  await other.saved()
  expect((await read(at)).value).toMatchObject({ title: 'Short', status: 'done' })
  await expect.poll(() => `${other.root.title}`).toBe('Short')
  doc.change(({ title }) => title.set('Short one'))
  doc.refused.retry()
  await doc.saved()
  expect((await read(at)).value.title).toBe('Short one')
})

test('a document that is already invalid can still be edited', async () => {
  const at = await startIssues()
  await at.call('backend', 'PUT', DOC, { value: { status: 'lost' } })
  const schemas = describeSchemas({ 'issue/': { schema: issue, constraints } })
  await at.call('backend', 'PUT', 'schemas', { schemas })
  expect((await at.call('backend', 'PUT', DOC, { value: { status: 'lost', title: 'Login' } })).status).toBe(200)
})

test.each([
  [{ constraints: { pattern: '(?=a)' } }, 'no lookarounds'],
  [{ constraints: { pattern: '(a{100}){100}' } }, 'repeats too much'],
  [{ constraints: { pattern: '(a' } }, 'missing closing'],
  [{ constraints: { pattern: '(ab{999}){999}' } }, 'the pattern'],
  [{ constraints: { $ref: 'other.json' } }, "can't resolve reference"],
  [{ constraints: { description: 'x'.repeat(70_000) } }, 'more than 65536 characters'],
  [{ types: { a: 'float' } }, 'no valid "types"'],
  [{ enforce: true }, 'unknown member "enforce"'],
])('refuses the schema %#', async (members, detail) => {
  const at = await startTeam()
  const { json } = await at.call('backend', 'PUT', 'schemas', { schemas: [{ prefix: '', types: {}, ...members }] })
  expect(json.detail).toContain(detail)
  expect((await at.call('backend', 'GET', 'schemas')).json.schemas).toEqual([])
})

test('only a registered migration may break a constraint', async () => {
  const [from, schema] = [defineSchema({ done: lww<boolean>() }), defineSchema({ status: lww<string>() })]
  const named = (name: string) =>
    defineMigration({ name, from, to: defineSchema(schema.fields) }, (root) => root.status.set('lost')).to
  const at = await startPeople()
  await at.call('backend', 'PUT', DOC, { type: 'doc', value: { done: { type: 'lww', value: true } } })
  const schemas = describeSchemas({ 'issue/': { schema: named('status'), constraints } })
  await at.call('backend', 'PUT', 'schemas', { schemas })
  const migrate = (name: string) => migrateDocuments(at.client('backend'), 'issue/', { schema: named(name) })
  expect((await migrate('other')).failed).toMatchObject([{ reason: expect.stringContaining('/status') }])
  expect(await migrate('status')).toEqual({ migrated: 1, failed: [] })
})
