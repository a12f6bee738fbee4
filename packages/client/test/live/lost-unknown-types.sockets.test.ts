/** A restored server has lost changes of a type that the application on a device does not know. */
import { defineSchema, list, pnCounter } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, it, onTestFinished } from 'vitest'
import type { Policy } from '../../../server/src/policy/policy.ts'
import { startServer } from '../../../server/test/live/harness.ts'
import { startProxy } from '../support/proxy.ts'
import { client, until } from './support.ts'

const older = defineSchema({ items: list<string>() })
const newer = defineSchema({ items: list<string>(), likes: pnCounter() })

/**
 * Anna's application is older than Ben's. Her device is offline, and has his change, which the server has lost since.
 */
async function afterLoss(hasStorage: boolean, policy?: Policy) {
  const { server } = await startServer()
  const line = await startProxy(server.port)
  onTestFinished(() => line.close())
  const benLine = await startProxy(server.port)
  onTestFinished(() => benLine.close())
  const medium = memoryMedium()
  const start = () => client(line.url, 'anna', hasStorage ? { storage: memoryStore({ medium }) } : {})
  const anna = start()
  const doc = anna.open('doc', older)
  await doc.loaded
  doc.change(({ items }) => items.push('anna'))
  await doc.saved()
  const ben = client(benLine.url, 'ben').open('doc', newer)
  await ben.loaded
  ben.change(({ items, likes }) => {
    items.push('ben')
    likes.increment(3)
  })
  await until(() => doc.root.items.length === 2, "Ben's change")
  line.cut()
  benLine.cut()
  const restored = (await startServer(policy && { policy })).server
  for (const each of [line, benLine]) each.redirect(restored.port)
  const expectAtServer = async (items: readonly string[]): Promise<void> => {
    const read = async (): Promise<unknown> => {
      const reader = client(restored.url, 'reader')
      const there = reader.open('doc', newer)
      await there.loaded
      const value = there.toJSON()
      await reader.close()
      return value
    }
    await expect.poll(read).toEqual({ items, likes: 3 })
  }
  return { anna, doc, line, benLine, start, expectAtServer }
}

it('brings the document back without a storage, and then sends the pending edit', async () => {
  const { doc, line, expectAtServer } = await afterLoss(false)
  doc.change(({ items }) => items.push('offline'))
  line.restore()
  await doc.saved()
  await expectAtServer(['anna', 'ben', 'offline'])
  expect(doc.status.lastError).toBeUndefined()
})

it('brings it back after a restart, though nothing is pending', async () => {
  const { anna, line, start, expectAtServer } = await afterLoss(true)
  await anna.close()
  line.restore()
  const doc = start().open('doc', older)
  await expectAtServer(['anna', 'ben'])
  doc.change(({ items }) => items.push('later'))
  await doc.saved()
  await expectAtServer(['anna', 'ben', 'later'])
})

it('says so if the server does not take it, and sends the edit when another device has brought it back', async () => {
  const policy: Policy = ({ action, principal }) => action !== 'recover' || principal.node === 'ben' || 'not from you'
  const { doc, line, benLine, expectAtServer } = await afterLoss(true, policy)
  doc.change(({ items }) => items.push('offline'))
  line.restore()
  const error = { code: 'CLIENT_REFUSED', message: expect.stringContaining('this device cannot restore') }
  await expect(doc.saved()).rejects.toMatchObject(error)
  expect(doc.status.lastError).toMatchObject(error)
  expect(doc.refused.list).toMatchObject([{ code: 'missing_dependencies' }])
  benLine.restore()
  await expectAtServer(['anna', 'ben', 'offline'])
  await until(() => doc.status.lastError === undefined, 'the error is gone')
})

it('offers a refused copy again after reconnecting, since the policy may have changed', async () => {
  let isAllowed = false
  const { doc, line, expectAtServer } = await afterLoss(true, ({ action }) => action !== 'recover' || isAllowed || 'no')
  doc.change(({ items }) => items.push('offline'))
  line.restore()
  await expect(doc.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  isAllowed = true
  line.cut()
  line.restore()
  await expectAtServer(['anna', 'ben', 'offline'])
})
