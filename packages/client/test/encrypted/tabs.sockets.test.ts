import { expect, it } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { bridgeOf } from './carriers.ts'
import { type } from './room.ts'
import { expectBody, write } from './support.ts'
import { startWorld } from './world.ts'

it('an unwritten edit stays readable if another tab discards its base', async () => {
  const world = await startWorld({})
  const [ann, ben] = [await world.add('ann'), await world.add('ben')]
  await write(ann.tab.doc, '>')
  await ann.tab.sharing.share('user:ben')
  await ben.restart()
  const first = ben.tab.doc
  await expectBody(first, '>')
  await ben.setOnline(false)
  type(first, '1')
  await first.durable()
  let isDeaf = true
  await ben.toggleTab({ url: closedUrl, misses: () => isDeaf })
  const second = ben.tab.doc
  await expectBody(second, '>1')
  await world.grant('ben', 'reader')
  ben.line.restore()
  await expect.poll(() => first.refused.list).toHaveLength(1)
  await first.refused.discard()
  await expectBody(first, '>')
  type(second, '2')
  bridgeOf(second).outbox.flush()
  isDeaf = false
  await expectBody(second, '>')
  const readable = [{ patches: [{ value: '2' }] }]
  for (const doc of [second, first]) await expect.poll(() => doc.refused.list).toMatchObject(readable)
  await ben.restart()
  expect(ben.tab.doc.refused.list).toMatchObject(readable)
})
