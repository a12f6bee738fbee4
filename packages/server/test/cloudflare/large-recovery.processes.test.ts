// Release test: recovers documents that are at the default limit.
/** A device recovers what a restore has lost, in an isolate of 128 MB. */
import type { StoredSnapshot } from '@joinery/sync'
import { expect, test } from 'vitest'
import { adminOf, backUp } from './admin-calls.ts'
import { edit, insertion, type Open, PATIENT, startTenant } from './sizes.ts'

const addText = ({ body }: Open['root'], percent: number) => body.append(`€${insertion(percent * 124_000).text}`)
function addRecords({ records }: Open['root'], percent: number): void {
  for (let i = 0; i < percent * 150; i += 1) records.create({ title: 'buy some milk', done: false })
}

test.each([
  ['text', addText],
  ['records', addRecords],
])('a document full of %s is recovered', PATIENT, async (_, add) => {
  const tenant = await startTenant()
  const { open, request, workerd, trouble } = tenant
  const doc = open('a')
  for (let i = 0; i < 9; i += 1) expect(await edit(doc, (root) => add(root, 10))).toBeUndefined()
  const goBack = await backUp(tenant, 'a')
  expect(await edit(doc, (root) => add(root, 10))).toBeUndefined()
  await goBack()
  doc.change(({ values }) => values.set('later', true))
  await expect.poll(() => doc.status.pending === 0 || trouble().length > 0, PATIENT).toBe(true)
  expect(trouble()).toEqual([])
  await workerd.restart()
  const { value } = await request('GET', 'docs/a')
  expect(value.values).toEqual({ later: true })

  // A crash before the compaction leaves the recovery snapshot in the log.
  await doc.close()
  await goBack((await adminOf(tenant)<StoredSnapshot>('snapshot', { tenant: 'acme', id: 'a' })).bytes)
  await workerd.restart()
  const reader = open('a')
  expect(await edit(reader, ({ values }) => values.set('later', true))).toBeUndefined()
  expect((await request('GET', 'docs/a')).value).toEqual(value)
  expect(trouble()).toEqual([])
})
