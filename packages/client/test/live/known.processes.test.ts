/** Whether an application may show a document as empty. */
import { defineSchema, lww } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { newOrigin } from './origin.ts'
import { open, until } from './support.ts'

const schema = defineSchema({ title: lww<string>() })

let server: ServerProcess

beforeAll(async () => {
  server = await startServer()
  const client = open(server.url, 'owner')
  const doc = client.open('shared', schema)
  await doc.ready
  doc.change(({ title }) => title.set('list'))
  await doc.saved()
  await client.close()
})
afterAll(() => server.stop())

it('is not known where a link is opened without a connection, until the server was asked', async () => {
  const medium = memoryMedium()
  const start = (url: string) => open(url, 'guest', { storage: memoryStore({ medium }) })
  for (const [url, id, before] of [
    [closedUrl, 'shared', false],
    [server.url, 'shared', false],
    [closedUrl, 'shared', true],
    [server.url, 'nobody has begun this', false],
  ] as const) {
    const client = start(url)
    const doc = client.open(id, schema)
    await doc.ready
    expect([id, doc.status.known]).toEqual([id, before])
    if (url === server.url) await until(() => doc.status.known, 'known')
    await client.close()
  }
})

it('is known once it was changed here, in all tabs', async () => {
  const origin = newOrigin()
  const docs = [origin.openTab(), origin.openTab()].map((tab) => tab.open('mine', schema))
  await Promise.all(docs.map((doc) => doc.ready))
  expect(docs.map(({ status }) => status.known)).toEqual([false, false])
  docs[0]?.change(({ title }) => title.set('mine'))
  await until(() => docs.every(({ status }) => status.known), 'known')
  await origin.close()
})
