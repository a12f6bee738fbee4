/** Earlier versions of a document, as an application reads and restores them. */
import { readVersion } from '@joinery/client'
import { defineSchema, json, list, lww, richText, struct, text, tree } from '@joinery/core'
import { expect, test } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import { startTeam } from '../../../server/test/live/team.ts'

const schema = defineSchema({
  title: lww<string>(),
  notes: text(),
  cards: list(struct({ name: lww<string>() })),
  body: richText(),
  pages: tree(struct({ name: lww<string>() })),
  settings: json(),
})

const paragraph = (words: string) => ({ type: 'paragraph', content: [{ type: 'text', text: words }] })

test('each version is what the document contained then', async () => {
  const doc = (await startPeople()).client('ann').open('plan', schema)
  await doc.loaded
  const edits: Parameters<typeof doc.change>[0][] = [
    ({ title }) => title.set('Plan'),
    ({ notes }) => notes.insert(0, 'Sail'),
    ({ cards }) => void cards.create({ name: 'Soup' }),
    ({ body }) => body.set({ content: [paragraph('One'), paragraph('Two')] }),
    ({ body }) => body.mark(0, 2, 'strong'),
    ({ pages }) => void pages.create({ name: 'Home' }),
    ({ settings }) => settings.set(['deep'], [1, { two: true }]),
    ({ cards, notes }) => {
      cards.delete(0, 1)
      notes.delete(0, 2)
    },
  ]
  const seen: unknown[] = []
  for (const edit of edits) {
    doc.change(edit)
    seen.push(doc.toJSON())
  }
  await doc.saved()
  const read = await Promise.all(seen.map((_, i) => readVersion(doc, i + 1)))
  expect(read).toEqual(seen)
})

test('restoring a version keeps what others write meanwhile, and can be undone', async () => {
  const { client } = await startTeam()
  const [ann, ben] = [client('ann').open('plan', schema), client('ben').open('plan', schema)]
  await Promise.all([ann.loaded, ben.loaded])
  ann.change(({ body }) => body.set({ content: [paragraph('Sail on Friday'), paragraph('Bring bread')] }))
  await ann.saved()
  await expect.poll(() => `${ben.root.body}`).toContain('bread')
  void ben.undo.canUndo
  ben.change(({ body }) => body.delete(0, 5))
  await ben.saved()
  const { body } = await readVersion(ben, 1)
  await expect.poll(() => `${ann.root.body}`).toBe('on Friday\nBring bread')
  ann.change((root) => root.body.insert(root.body.length, ' and cheese'))
  ben.undo.stopGrouping()
  ben.change((root) => root.body.set(body))
  await Promise.all([ann.saved(), ben.saved()])
  for (const doc of [ann, ben]) await expect.poll(() => `${doc.root.body}`).toContain('Sail on Friday')
  ben.undo.undo()
  await ben.saved()
  for (const doc of [ann, ben]) await expect.poll(() => `${doc.root.body}`).toMatch(/^on Friday/)
})

test('says why a version cannot be read', async () => {
  const at = await startPeople()
  const doc = at.client('ann').open('plan', schema)
  await expect(readVersion(doc, 1)).rejects.toMatchObject({ problem: { code: 'NOT_FOUND' } })
  doc.change(({ title }) => title.set('Plan'))
  await doc.saved()
  await expect(readVersion(doc, 2)).rejects.toMatchObject({
    code: 'CLIENT_REFUSED',
    problem: { code: 'VERSION_UNKNOWN' },
  })
  await expect(readVersion(doc, 0.5)).rejects.toMatchObject({ code: 'CLIENT_ARGUMENT' })
  await at.call('ann', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  await expect(readVersion(at.client('eve').open('plan', schema), 1)).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  const offline = at.client('ann', { url: closedUrl }).open('plan', schema)
  await expect(readVersion(offline, 1)).rejects.toMatchObject({ code: 'CLIENT_OFFLINE' })
})
