/** Who wrote a text, and when. */
import { readAuthors } from '@joinery/client/authors'
import { defineSchema, richText, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { startTeam } from '../../../server/test/live/team.ts'

const schema = defineSchema({ body: richText(), notes: text() })

test('names person, device and minute of each part', async () => {
  const at = await startTeam()
  const ann = at.client('ann').open('plan', schema)
  await ann.loaded
  ann.change(({ body }) => body.insert(0, 'Leave at noon'))
  await ann.saved()
  const ben = at.client('ben').open('plan', schema)
  await ben.loaded
  ben.change(({ body }) => body.insert(5, ' home'))
  await ben.saved()
  const ops = [{ path: ['notes'], of: 'text', type: 'insert', index: 0, text: 'Bring tea' }]
  expect((await at.call('eve', 'POST', 'docs/plan/ops', { type: 'doc', ops })).status).toBe(200)
  await expect.poll(() => `${ben.root.notes}`).toBe('Bring tea')

  const parts = await readAuthors(ben, ben.root.body)
  expect(parts.map(({ from, to, who, node }) => [from, to, who, node])).toEqual([
    [0, 5, 'user:ann', 'ann'],
    [5, 10, 'user:ben', 'ben'],
    [10, 18, 'user:ann', 'ann'],
  ])
  for (const { madeAtMs = 0 } of parts) expect(Math.abs(madeAtMs - Date.now())).toBeLessThan(60_000)
  expect(await readAuthors(ben, ben.root.body, 6, 7)).toMatchObject([{ from: 6, to: 7, who: 'user:ben' }])
  expect(await readAuthors(ben, ben.root.notes)).toMatchObject([{ from: 0, to: 9, who: 'user:eve' }])
})
