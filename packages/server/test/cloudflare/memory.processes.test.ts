// Release test: fills documents to the default limit.
/** The default limits in an isolate of 128 MB. `JOINERY_SOAK` adds more kinds of content. */
import { createHash } from 'node:crypto'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startWorkerd } from '../../../test-servers/src/workerd.ts'
import { edit, insertion, type Open, PATIENT, startTenant } from './sizes.ts'
import { ADMIN_KEY } from './tenants.ts'

vi.setConfig({ testTimeout: PATIENT.timeout })
const isSoak = Boolean(process.env.JOINERY_SOAK)
const MB = 1_000_000
const range = (length: number) => Array.from({ length }, (_, i) => i)

test.each(['new Uint8Array(1e6).fill(1)', 'Array(125_000).fill(0.5)'])(
  'workerd limits the memory of %s',
  async (mb) => {
    const bundle = `const kept = []
    export default { fetch() { for (let i = 0; i < 10; i++) kept.push(${mb}); return new Response(kept.length) } }`
    const workerd = await startWorkerd({ bundle })
    onTestFinished(() => workerd.stop())
    const held: number[] = []
    for (const _ of range(30)) held.push(Number(await (await fetch(workerd.url)).text()) || 0)
    expect(Math.max(...held)).toBeLessThan(200)
    await expect.poll(workerd.log).toMatch(/memory pressure/i)
  },
)

type Kind = [name: string, itemsPerChange: number, add: (root: Open['root'], i: number) => unknown]
const kinds: Kind[] = [
  ['text in one change', 1, ({ body }) => body.append('abcdefghi '.repeat(MB))],
  ['records', 2_000, ({ records }) => records.create({ title: 'buy some milk', done: false })],
  ['two-byte text', 1, ({ body }) => body.append(`€${'z'.repeat(MB)}`)],
  ['large values', 1, ({ values }, i) => values.set(`k${i}`, 'v'.repeat(MB))],
  ['small values', 40_000, ({ values }, i) => values.set(`k${i}`, true)],
  ['nested JSON', 6_500, ({ data }, i) => data.set([`k${i}`], { a: i, b: [1, 2], c: 'hello' })],
  [
    'rich text',
    1,
    ({ rich }) => {
      const start = rich.length
      rich.insert(start, `${'word '.repeat(40)}\n`.repeat(2_000))
      for (const i of range(2_000)) rich.mark(start + 201 * i, start + 201 * i + 4, 'bold', true)
    },
  ],
]

function shrink({ body, values, records, data, rich }: Open['root']): void {
  for (const field of [body, records, data]) field.clear()
  for (const key of values.keys().slice(0, 40_000)) values.delete(key)
  if (rich.length > MB) rich.delete(0, MB)
}

test.each(isSoak ? kinds : kinds.slice(0, 2))('a document full of %s works after a restart', async (_, step, add) => {
  const { workerd, call, open, operate, request, trouble } = await startTenant()
  const doc = open('a')
  let changes = 0
  const addStep = (root: Open['root']) => range(step).map((i) => add(root, changes * step + i))
  while ((await edit(doc, addStep)) === undefined) changes += 1
  await doc.refused.discard()
  await doc.close()
  const file = `acme/v1/docs/a/files/${createHash('sha256').update('unused').digest('hex')}`
  await call('PUT', file, Buffer.from('unused'), { 'Content-Type': 'text/plain' })
  await workerd.restart()
  expect((await operate('a', insertion(1))).status).toBe(200)
  const { status, version } = await request('GET', 'docs/a')
  expect([status, version, changes > 0]).toEqual([200, changes + 1, true])
  expect((await request('GET', 'docs/a/history')).status).toBe(200)
  expect((await request('POST', 'docs/a/versions', { name: 'full' })).status).toBe(200)
  const acme = { idleMs: 5_000, logLevel: 'debug', fileLimits: { filesKeptMs: 1_000, filesSearchMs: 300 } }
  await workerd.restart({ bindings: { ADMIN_KEY, OPTIONS: JSON.stringify({ acme }) } })
  await request('GET', 'docs/a')
  await expect.poll(workerd.log, PATIENT).toMatch(/removed\W+1|memory pressure/)
  expect(trouble()).toEqual([])
  const reader = open('a')
  await expect.poll(() => reader.root.body.slice(0, 1), PATIENT).toBe('x')
  expect(await edit(reader, shrink)).toBeUndefined()
  expect(trouble()).toEqual([])
})

test('a large value can be overwritten again and again', async () => {
  const { workerd, request, trouble } = await startTenant()
  const versions = isSoak ? 1_000 : 60
  for (const i of range(versions)) {
    expect((await request('PUT', 'docs/a', { type: 'lww', value: `${i}`.padEnd(200_000) })).version).toBe(i + 1)
  }
  await workerd.restart()
  expect((await request('GET', `docs/a?version=${versions - 2}`)).status).toBe(200)
  expect(trouble()).toEqual([])
})

test('several large documents are written and read at once', async () => {
  const { open, operate, request, trouble } = await startTenant()
  const ids = range(isSoak ? 4 : 2).map(String)
  for (const _ of range(5)) {
    for (const { status } of await Promise.all(ids.map((id) => operate(id, insertion(2 * MB)))))
      expect(status).toBe(200)
  }
  const page = await request('GET', 'ops?limit=1000')
  expect([page.ops.length, page.next]).toEqual([1, expect.any(Number)])
  const twice = [...ids, ...ids]
  const readers = twice.map(open)
  for (const reader of readers) await expect.poll(() => reader.root.body.length, PATIENT).toBe(10 * MB)
  expect(trouble()).toEqual([])
  const read = (id: string) => expect.poll(async () => (await request('GET', `docs/${id}`)).status, PATIENT).toBe(200)
  await Promise.all(twice.map(read))
  expect(trouble()).toEqual([])
})
