/** A file is not saved while the server lacks the document that this device has added it to. */
import { defineSchema, lww } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startTeam } from '../../../server/test/live/team.ts'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { type FileValue, openFiles } from '../../src/files.ts'
import { startProxy } from '../support/proxy.ts'

const schema = defineSchema({ cover: lww<FileValue>(), title: lww<string>() })
const WITHOUT_OUTBOX = { sendingDocumentsMax: 0 }

/** Ann's device adds a file to `plan` offline and is shut down. */
async function addOffline({ exists }: { readonly exists: boolean }) {
  const server = await startTeam({ files: 'memory:' })
  const line = await startProxy(Number(new URL(server.url).port))
  onTestFinished(() => line.close())
  const [store, storage] = [memoryStore(), memoryFileStorage()]
  vi.spyOn(store, 'close').mockResolvedValue()
  const start = (url = server.url, limits = {}) => {
    const client = server.client('ann', { url, storage: store, limits })
    return { client, files: openFiles(client, { storage, limits: { retryMsMin: 10, retryMsMax: 100 } }) }
  }
  const { client, files } = start(line.url)
  const plan = client.open('plan', schema)
  await plan.ready
  if (exists) {
    plan.change((root) => root.title.set('Plan'))
    await plan.saved()
  }
  line.cut()
  const photo = await files.add(plan, Uint8Array.of(1, 2, 3))
  plan.change((root) => root.cover.set(photo))
  await client.close()
  return { server, start, photo }
}

test('a file waits for a document that was created offline, and lets other files pass', async () => {
  const { server, start, photo } = await addOffline({ exists: false })
  const { client, files } = start(server.url, WITHOUT_OUTBOX)
  const onSaved = vi.fn()
  const saved = files.saved().then(onSaved)
  await files.add('other', Uint8Array.of(4))
  await expect
    .poll(() => files.uploads.list)
    .toMatchObject([{ document: 'plan', state: 'waiting', error: { problem: { code: 'NOT_FOUND' } } }])
  expect(onSaved).not.toHaveBeenCalled()
  client.open('plan', schema)
  await saved
  expect(files.uploads.list).toEqual([])
  expect((await openFiles(server.client('bob')).read('plan', photo)).size).toBe(3)
})

test('a file of a document that was deleted meanwhile is refused, and can be sent again', async () => {
  const { server, start, photo } = await addOffline({ exists: true })
  await server.client('backend').delete('plan')
  const { client, files } = start()
  client.open('plan', schema)
  const error = { code: 'CLIENT_REFUSED', problem: { code: 'GONE' } }
  await expect(files.saved()).rejects.toMatchObject(error)
  expect(files.uploads.list).toMatchObject([{ document: 'plan', state: 'refused', error }])
  await server.call('ann', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  await files.uploads.retry()
  await files.saved()
  expect((await openFiles(server.client('bob')).read('plan', photo)).size).toBe(3)
})

test.each(['open', 'forgotten'])('a retried file stays refused while its id has no document: %s', async (state) => {
  const { server, start, photo } = await addOffline({ exists: true })
  await server.client('backend').delete('plan')
  const { client, files } = start()
  if (state === 'open') client.open('plan', schema)
  else await client.forget('plan', { unsent: 'drop' })
  for (let round = 0; round < 3; round += 1) {
    await files.uploads.retry()
    await expect(files.saved()).rejects.toMatchObject({ problem: { code: 'GONE' } })
  }
  await server.call('bob', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  expect(await server.call('bob', 'GET', `docs/plan/files/${photo.hash}`)).toMatchObject({ status: 404 })
})

test('a file that waits for its document does not reach a closed one of somebody else', async () => {
  const { server, start, photo } = await addOffline({ exists: false })
  const { files } = start(server.url, WITHOUT_OUTBOX)
  await expect.poll(() => files.uploads.list).toMatchObject([{ error: { problem: { code: 'NOT_FOUND' } } }])
  await files.close()
  await server.call('bob', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  await server.call('backend', 'PUT', 'access/rules', { documents: '*', who: 'user:bob', role: 'writer' })
  await server.call('backend', 'DELETE', 'access/rules?documents=*&who=*')
  await expect(start().files.saved()).rejects.toMatchObject({ problem: { code: 'PERMISSION_DENIED' } })
  expect(await server.call('bob', 'GET', `docs/plan/files/${photo.hash}`)).toMatchObject({ status: 404 })
})

test('a file does not go into a document that has replaced its own, until it is sent again', async () => {
  const { server, start, photo } = await addOffline({ exists: true })
  await server.client('backend').delete('plan')
  await server.call('bob', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  const { files } = start()
  await expect(files.saved()).rejects.toMatchObject({ problem: { code: 'INCARNATION_MISMATCH' } })
  expect(await server.call('bob', 'GET', `docs/plan/files/${photo.hash}`)).toMatchObject({ status: 404 })
  await files.uploads.retry()
  await files.saved()
  expect((await openFiles(server.client('bob')).read('plan', photo)).size).toBe(3)
})

test('a file follows the edits of a document that somebody else has created meanwhile', async () => {
  const { server, start, photo } = await addOffline({ exists: false })
  await server.call('bob', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  await start().files.saved()
  expect((await openFiles(server.client('bob')).read('plan', photo)).size).toBe(3)
})

test.each(['open', 'closed'])('the incarnation is known of a document that is %s', async (state) => {
  const server = await startTeam({ files: 'memory:' })
  const line = await startProxy(Number(new URL(server.url).port))
  onTestFinished(() => line.close())
  const client = server.client('ann', { url: line.url, ...(state === 'closed' && { storage: memoryStore() }) })
  const files = openFiles(client, { limits: { retryMsMin: 10, retryMsMax: 100 } })
  const plan = client.open('plan', schema)
  await plan.ready
  plan.change((root) => root.title.set('Plan'))
  await plan.saved()
  if (state === 'closed') await plan.close()
  line.cut()
  await files.add('plan', Uint8Array.of(1))
  await server.client('backend').delete('plan')
  await server.call('bob', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  line.restore()
  await expect(files.saved()).rejects.toMatchObject({ problem: { code: 'INCARNATION_MISMATCH' } })
})
