/** Forgetting a document removes its files from the device, except those that only the device has. */
import { expect, test } from 'vitest'
import { hashOf, startWorld } from './world.ts'

test('the copies of saved files go with their document, and no others', async () => {
  const ann = await (await startWorld()).device('ann')
  const kept = async () => (await ann.storage.list()).map(({ hash }) => hash).sort()
  await ann.attach('x', 'saved')
  await ann.attach('y', 'other')
  await Promise.all([ann.saved('x'), ann.saved('y')])
  await expect(ann.client.forget('x')).rejects.toMatchObject({ code: 'CLIENT_DOCUMENT_OPEN' })
  expect(await kept()).toHaveLength(2)
  await ann.restart()
  await ann.disconnect()
  await ann.files.add('x', new Blob(['unsent']))
  await ann.client.forget('x')
  expect(await kept()).toEqual(['other', 'unsent'].map(hashOf).sort())
})
