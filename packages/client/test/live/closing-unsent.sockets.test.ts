/** Closing a document or a client that has no storage. */
import { defineSchema, lww } from '@joinery/core'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { openFiles } from '../../src/files.ts'
import type { Client, ClientOptions, OpenDoc } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { client, until } from './support.ts'

const schema = defineSchema({ title: lww<string>(), locked: lww<string>() })
const auth = 'backend'
let url: string
let line: CuttableLine

beforeEach(async () => {
  const server = await startPeople({
    files: 'memory:',
    policy: (request) => request.action !== 'write' || !request.fields.includes('locked') || 'this field is locked',
  })
  url = server.url
  line = await startProxy(Number(new URL(url).port))
  onTestFinished(() => line.close())
})

async function opened(options?: Partial<ClientOptions>) {
  const device = client(line.url, 'back-end', { auth, ...options })
  const doc = device.open('issue', schema)
  await doc.ready
  return { device, doc }
}

async function onServer() {
  const doc = client(url, 'reader', { auth }).open('issue', schema)
  await doc.loaded
  return doc.toJSON()
}

describe.each<[string, (of: { device: Client; doc: OpenDoc<typeof schema.fields> }) => Promise<void>]>([
  ['document', ({ doc }) => doc.close()],
  ['client', ({ device }) => device.close()],
])('closing a %s without a storage', (_, close) => {
  it('sends its edits, even if it is still connecting', async () => {
    const it = await opened()
    it.doc.change(({ title }) => title.set('Kept'))
    await close(it)
    expect(await onServer()).toEqual({ title: 'Kept' })
  })

  it('rejects if the server is unreachable, and is closed nevertheless', async () => {
    line.cut()
    const it = await opened()
    it.doc.change(({ title }) => title.set('Lost'))
    await expect(close(it)).rejects.toMatchObject({ code: 'CLIENT_UNSENT', cause: { code: 'CLIENT_OFFLINE' } })
    expect(() => it.doc.change(({ title }) => title.set('Later'))).toThrow('closed')
  })

  it('rejects if the server refuses an edit', async () => {
    const it = await opened()
    it.doc.change(({ locked }) => locked.set('no'))
    await expect(close(it)).rejects.toMatchObject({ code: 'CLIENT_UNSENT', cause: { code: 'CLIENT_REFUSED' } })
  })

  it('rejects if the server does not answer', async () => {
    const it = await opened({ limits: { closeTimeoutMs: 20 } })
    await it.doc.loaded
    line.silence()
    it.doc.change(({ title }) => title.set('Lost'))
    await expect(close(it)).rejects.toThrow('in time')
  })
})

it('closing a client without a storage uploads its files first, or rejects', async () => {
  const [online, offline] = [await opened(), await opened()]
  online.doc.change(({ title }) => title.set('With a file'))
  const file = await openFiles(online.device).add(online.doc, new Blob(['a picture']))
  await online.device.close()
  expect(await (await openFiles(client(url, 'reader', { auth })).read('issue', file)).text()).toBe('a picture')
  line.cut()
  await until(() => !offline.device.status.online)
  await openFiles(offline.device).add(offline.doc, new Blob(['another']))
  await expect(offline.device.close()).rejects.toMatchObject({ code: 'CLIENT_UNSENT' })
})
