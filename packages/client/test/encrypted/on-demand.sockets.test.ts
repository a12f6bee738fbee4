/** What a device can do while the code that loads on demand is unavailable. */
import { ClientError } from '@joinery/http-client/common'
import { expect, test, vi } from 'vitest'
import { documentEncryption } from '../../src/encrypted.ts'
import { expectBody, startShared } from './support.ts'

const chunks = vi.hoisted(() => ({ areAvailable: true }))

vi.mock('../../src/full/load-later.ts', () => ({
  loadLater: async (load: () => Promise<unknown>) => {
    if (chunks.areAvailable) return load()
    throw new ClientError('CLIENT_OFFLINE', 'failed to load part of the application')
  },
}))

test('a document that was open before opens offline, and can be edited', async () => {
  const { ben, anns } = await startShared()
  await ben.disconnect()
  chunks.areAvailable = false
  await ben.restart()
  const doc = await ben.open()
  doc.change(({ body }) => body.insert(3, ' two'))
  await doc.durable()
  expect([doc.toJSON().body, documentEncryption(doc).status.error]).toEqual(['one two', undefined])
  await expect(ben.keys.createRecoveryCode()).rejects.toMatchObject({ code: 'CLIENT_OFFLINE' })

  chunks.areAvailable = true
  await ben.connect()
  await expectBody(anns, 'one two')
})
