/** Requests whose authors had not seen a purge. */
import { defineSchema, lww, purge, purgeExpired, struct, tree } from '@joinery/core'
import { expect, test } from 'vitest'
import { startPeople } from '../live/people.ts'

const schema = defineSchema({ pages: tree(struct({ title: lww<string>(), tag: lww<string>() })) })

test.each([
  ['restores a node that has expired', false, { status: 200 }, [{ id: 'a', title: 'A', tag: 'y' }]],
  ['is refused for a node that was deleted permanently', true, { status: 409, json: { code: 'CONTENT_PURGED' } }, []],
])('a late request %s', async (_, isPermanent, response, pages) => {
  const at = await startPeople()
  const doc = at.client('backend', { nodeId: 'phone' }).open('wiki', schema)
  await doc.loaded
  doc.change((root) => root.pages.create({ title: 'A', tag: 'x' }, { id: 'a' }))
  await doc.saved()
  const { version } = (await at.call('backend', 'GET', 'docs/wiki')).json
  doc.change((root) => root.pages.delete('a'))
  if (isPermanent) doc.change((root) => purge(root.pages, 'a'))
  else purgeExpired(doc, { ageMsMax: 0 })
  await doc.saved()

  const ops = [{ path: ['pages', 'a', 'tag'], of: 'lww', set: 'y' }]
  expect(await at.call('backend', 'POST', 'docs/wiki/ops', { type: 'doc', ops, since: version })).toMatchObject(
    response,
  )
  expect((await at.call('backend', 'GET', 'docs/wiki')).json.value.pages ?? []).toMatchObject(pages)
})
