/** What a device can do while the code that loads on demand is unavailable. */
import { ClientError } from '@joinery/http-client/common'
import { expect, onTestFinished, test, vi } from 'vitest'
import { documentEncryption } from '../../src/encrypted.ts'
import { collection } from '../../src/index.ts'
import { compact, kindsOf, manual } from './carriers.ts'
import { expectBody, schema, startShared, write } from './support.ts'

const chunks = vi.hoisted(() => ({ areAvailable: true }))

vi.mock('../../src/common/load-later.ts', () => ({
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

/** Returns a device that has been restarted without the code, after it had a note with the text "one". */
async function startWithoutChunks(options?: Parameters<typeof startShared>[0]) {
  const { ann } = await startShared(options)
  chunks.areAvailable = false
  onTestFinished(() => {
    chunks.areAvailable = true
  })
  await ann.restart()
  return ann
}

test('edits are saved, and are compacted once the code is there', async () => {
  const ann = await startWithoutChunks({ limits: { ...manual, looseEnvelopesMax: 2 } })
  const doc = await ann.open()
  for (const words of [' two', ' three']) await write(doc, words)
  await compact(doc)
  expect(kindsOf(doc)).toEqual(['changes', 'changes', 'changes'])
  chunks.areAvailable = true
  await compact(doc)
  expect(kindsOf(doc)).toEqual(['pack'])
})

test('a list reports that its code is missing, and recovers', async () => {
  const ann = await startWithoutChunks()
  const notes = collection(ann.client, 'private/', { schema, fields: ['body'] })
  expect(() => notes.find({ where: 'body:(' })).toThrow(expect.objectContaining({ code: 'CLIENT_ARGUMENT' }))
  const list = notes.find()
  const shown: unknown[] = []
  list.subscribe(() => shown.push(list.refusal ?? list.items[0]?.fields.body))
  await list.loaded
  expect([list.items, list.isLive, list.refusal]).toEqual([[], false, 'failed to load part of the application'])
  await ann.disconnect()
  chunks.areAvailable = true
  await ann.connect()
  await expect.poll(() => [shown.at(-1), list.isLive]).toEqual(['one', true])
})
