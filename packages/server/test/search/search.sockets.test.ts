// Integration test: starts servers for many scenarios.
import { collection, migrateDocuments } from '@joinery/client'
import { enableDeviceSearch } from '@joinery/client/search'
import { defineMigration, defineSchema, list, lww, orSet, struct } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startProxy } from '../../../client/test/support/proxy.ts'
import { startPeople } from '../live/people.ts'
import { startTeam } from '../live/team.ts'
import { edit, idsOf, issuesOf, search, write } from './support.ts'

test('takes whatever a person types, and marks the matches by position', async () => {
  const at = await startTeam()
  const anna = at.client('anna')
  const titles = [
    'TypeError: cannot read',
    'Crash in render()',
    'Café <b>Straße</b>',
    'ログイン画面が出ない',
    'git push --force',
  ]
  for (const [i, title] of titles.entries()) await write(anna, `${i}`, title)
  const marked = async (q: string) => {
    const { items } = (await search(at, 'ben', { q })).json
    const marks = ({ text, ranges }: { text: string; ranges: number[][] }) => ranges.map((each) => text.slice(...each))
    return items.map(({ id, snippets }: { id: string; snippets: never[] }) =>
      [id, ...snippets.flatMap(marks)].join(' '),
    )
  }
  expect(await marked('TypeError: can')).toEqual(['issue/0 TypeError can'])
  expect(await marked('render()')).toEqual(['issue/1 render'])
  expect(await marked('CAFE strasse')).toEqual(['issue/2 Café Straße'])
  expect(await marked('画面')).toEqual(['issue/3 画面'])
  expect(await marked('--force')).toEqual(['issue/4 force'])
  expect(await marked('issue')).toEqual([])
  expect(await marked('ender')).toEqual([])
})

test('ranks a title above a body, and a whole word above a prefix', async () => {
  const anna = (await startPeople()).client('anna')
  await write(anna, '1', 'Other', `${'Filler. '.repeat(2_000)} The logins fail.`)
  await write(anna, '2', 'Other', 'The login fails.')
  await write(anna, '3', 'Login fails')
  const list = issuesOf(anna).find({ search: 'login' })
  await list.loaded
  expect(idsOf(list)).toEqual(['issue/3', 'issue/2', 'issue/1'])
  expect(list.search).toEqual({ scope: 'server', total: 3, isTotalExact: true })
  expect(list.items[2]?.snippets?.[0]?.text).toMatch(/^….{0,200}The logins fail\.$/)
})

test('shows and filters sets and paths, and searches inside lists', async () => {
  const at = await startTeam()
  const [anna, issues] = [at.client('anna'), issuesOf(at.client('ben'))]
  await edit(anna, '1', ({ labels, owner, extra }) => {
    labels.add('bug')
    labels.add('ui')
    owner.set({ name: 'Cleo' })
    extra.set(['notes'], [{ text: 'Seen on Safari' }])
  })
  await edit(anna, '2', ({ labels }) => labels.add('ui'))
  const lists = [
    issues.find({ where: { labels: 'bug' } }),
    issues.find({ where: { 'owner.name': 'Cleo' } }),
    issues.find({ search: 'safari', where: { labels: 'ui' } }),
  ]
  await Promise.all(lists.map(({ loaded }) => loaded))
  const fields = { title: '', labels: ['bug', 'ui'], 'owner.name': 'Cleo' }
  for (const list of lists) expect(list.items).toMatchObject([{ id: 'issue/1', fields }])
})

test('follows edits, deletions and roles', async () => {
  const at = await startPeople()
  await at.call('backend', 'PUT', 'access/rules', { documents: 'issue/*', who: 'user:anna', role: 'owner' })
  const anna = at.client('anna')
  await write(anna, '1', 'Salary of Ben')
  await write(anna, '2', 'Lunch')
  await at.call('anna', 'PUT', 'docs/issue%2F2/access/user:ben', { role: 'reader' })
  const list = issuesOf(at.client('ben')).find({ search: 'sal' })
  await list.loaded
  expect([list.items, list.search?.total]).toEqual([[], 0])
  await write(anna, '2', 'Salad')
  await expect.poll(() => idsOf(list)).toEqual(['issue/2'])
  await at.call('anna', 'PUT', 'docs/issue%2F1/access/user:ben', { role: 'reader' })
  await expect.poll(() => list.search?.total).toBe(2)
  await at.call('anna', 'DELETE', 'docs/issue%2F1/access/user:ben')
  await anna.delete('issue/2')
  await expect.poll(() => [list.items, list.search?.total]).toEqual([[], 0])
})

test('an edit that concerns no open search is found by the next one', async () => {
  const at = await startPeople()
  const anna = at.client('anna')
  await Promise.all([write(anna, '1', 'Salad'), write(anna, '2', 'Soup')])
  const list = issuesOf(anna).find({ search: 'salad' })
  await list.loaded
  await write(anna, '2', 'Stew')
  await write(anna, '1', 'Cake')
  await expect.poll(() => idsOf(list)).toEqual([])
  const next = issuesOf(anna).find({ search: 'stew' })
  await next.loaded
  expect(idsOf(next)).toEqual(['issue/2'])
})

test('asks the policy about each result', async () => {
  const at = await startTeam({ policy: (asked) => !(asked.action === 'read' && asked.document === 'issue/1') })
  for (const name of ['1', '2']) {
    await at.call('anna', 'PUT', `docs/issue%2F${name}`, {
      type: 'doc',
      value: { title: { type: 'text', value: 'Pay' } },
    })
  }
  expect((await search(at, 'ben', { q: 'pay' })).json).toMatchObject({ items: [{ id: 'issue/2' }], total: 1 })
})

test('searches the device while offline, and says so', async () => {
  enableDeviceSearch()
  const at = await startTeam()
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const ben = at.client('ben', { url: line.url, storage: memoryStore({ medium: memoryMedium() }) })
  await write(ben, '1', 'Mine', 'The invoice has no date.')
  await write(at.client('anna'), '2', 'Invoice')
  line.cut()
  await expect.poll(() => ben.status.online).toBe(false)
  const list = issuesOf(ben).find({ search: 'invoice' })
  await expect.poll(() => list.search).toEqual({ scope: 'device', total: 1, isTotalExact: true })
  expect(list.items[0]?.snippets).toEqual([{ field: 'body', text: 'The invoice has no date.', ranges: [[4, 11]] }])
  line.restore()
  await expect.poll(() => [list.search?.scope, idsOf(list)]).toEqual(['server', ['issue/2', 'issue/1']])
})

test('refuses an oversized search', async () => {
  const at = await startPeople()
  const text = 'a '.repeat(200)
  expect((await search(at, 'ben', { q: text })).json.detail).toContain('at most 256 characters')
  expect((await search(at, 'ben', { q: 'a', offset: '1000' })).json.detail).toContain('at most 1000 results')
  const list = issuesOf(at.client('ben')).find({ search: text })
  await list.loaded
  expect(list.refusal).toContain('at most 256 characters')
})

test('warns once of a searched path that the schema does not have', async () => {
  const schema = defineSchema({ comments: list(struct({ text: lww<string>() })) })
  const searched = ['comments.text', 'comments.txet'] as const
  const notes = collection((await startPeople()).client('ben'), 'note/', { schema, fields: [], searched })
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  for (const search of ['a', 'ab']) await notes.find({ search }).loaded
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"comments.txet"')]])
})

test('warns of documents that lack a migration, and migrates them without anybody opening them', async () => {
  const at = await startTeam()
  const [from, schema] = [defineSchema({ done: lww<boolean>() }), defineSchema({ status: lww<string>() })]
  defineMigration({ name: 'status', from, to: schema }, (root, old) =>
    root.status.set(old.done.value ? 'done' : 'open'),
  )
  for (const value of [true, false]) {
    await at.call('anna', 'PUT', `docs/issue%2F${value}`, { type: 'doc', value: { done: { type: 'lww', value } } })
  }
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const options = { schema }
  const list = collection(at.client('ben'), 'issue/', { ...options, fields: ['status'] }).find({
    where: { status: 'open' },
  })
  await expect.poll(() => warn.mock.calls.join()).toContain('have not had the migration "status"')
  expect(await migrateDocuments(at.client('backend'), 'issue/', options)).toEqual({ migrated: 2, failed: [] })
  await expect.poll(() => idsOf(list)).toEqual(['issue/false'])
  expect(await migrateDocuments(at.client('backend'), 'issue/', options)).toEqual({ migrated: 0, failed: [] })
})

test('a list omits a value that still has the type from before a migration', async () => {
  const at = await startTeam()
  const [from, schema] = [defineSchema({ owner: lww<string>() }), defineSchema({ owner: orSet<string>() })]
  defineMigration({ name: 'owners', from, to: schema }, () => {})
  await at.call('anna', 'PUT', 'docs/issue%2F1', { type: 'doc', value: { owner: { type: 'lww', value: 'ann' } } })
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const list = collection(at.client('ben'), 'issue/', { schema, fields: ['owner'] }).find()
  await list.loaded
  expect(list.items).toEqual([{ id: 'issue/1', fields: {} }])
})

test('the results of a search stay when the device goes offline', async () => {
  enableDeviceSearch()
  const at = await startTeam()
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  await write(at.client('anna'), '1', 'Invoice')
  const list = issuesOf(at.client('ben', { url: line.url })).find({ search: 'invoice' })
  await list.loaded
  line.cut()
  await expect.poll(() => list.search).toEqual({ scope: 'device', total: 1, isTotalExact: true })
})
