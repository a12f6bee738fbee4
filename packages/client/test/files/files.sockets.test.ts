// Integration test: starts servers for many scenarios.
/** Files of live documents: added on one device, shown on others. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { defineSchema, lww } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { temporaryDirectory } from '../../../../scripts/vitest/temporary-directory.ts'
import { identityOf, type PeopleServer, startPeople } from '../../../server/test/live/people.ts'
import { startTeam } from '../../../server/test/live/team.ts'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { type Files, type FilesOptions, type FileValue, openFiles } from '../../src/files.ts'
import type { Client } from '../../src/index.ts'
import { fileFolder } from '../../src/node.ts'
import { startProxy } from '../support/proxy.ts'

const directory = temporaryDirectory()
const schema = defineSchema({ cover: lww<FileValue>() })
const quick = { retryMsMin: 10, retryMsMax: 100 }

const start = (options?: Parameters<typeof startPeople>[0]): Promise<PeopleServer> =>
  startTeam({ files: 'memory:', ...options })

function filesOf(client: Client, options?: FilesOptions): Files {
  const files = openFiles(client, { ...options, limits: { ...quick, ...options?.limits } })
  onTestFinished(() => files.close())
  return files
}

const bytesOf = async (content: Blob): Promise<Buffer> => Buffer.from(await content.arrayBuffer())

test('a picture that one device adds is shown on another', async () => {
  const { client } = await start()
  const [ann, bob] = [client('ann'), client('bob')]
  const [anns, bobs] = [ann.open('plan', schema), bob.open('plan', schema)]
  await Promise.all([anns.ready, bobs.ready])
  const content = randomBytes(3_000_000)
  const photo = await filesOf(ann).add(anns, new Blob([content], { type: 'image/png' }), { name: 'plan.png' })
  expect(photo).toMatchObject({ size: 3_000_000, type: 'image/png', name: 'plan.png' })
  anns.change((root) => root.cover.set(photo))
  await expect.poll(() => bobs.root.cover.value).toEqual(photo)
  // The other device may ask before the file has arrived at the server.
  const seen: number[] = []
  const shown = await filesOf(bob).read(bobs, bobs.root.cover.value as FileValue, { onProgress: (n) => seen.push(n) })
  expect(shown.type).toBe('image/png')
  expect((await bytesOf(shown)).equals(content)).toBe(true)
  expect(seen.at(-1)).toBe(3_000_000)
})

test('a device that reads a file it has added sends it again if the server has removed it', async () => {
  const place = memoryFiles()
  const { client } = await start({ files: place })
  const ann = client('ann')
  const [plan, files] = [ann.open('plan', schema), filesOf(ann)]
  await plan.ready
  plan.change((root) => root.cover.set({ hash: '', size: 0, type: '', name: '' }))
  await plan.saved()
  const photo = await files.add(plan, randomBytes(1000))
  await files.saved()
  for await (const { name } of place.list('')) if (name.includes(photo.hash)) await place.remove([name])
  await files.read(plan, photo)
  expect((await filesOf(client('bob')).read('plan', photo)).size).toBe(1000)
})

test('a file that is added offline can be shown at once, and is sent later', async () => {
  const { client, url, call } = await start()
  const line = await startProxy(Number(new URL(url).port))
  onTestFinished(() => line.close())
  line.cut()
  const ann = client('ann', { url: line.url })
  const files = filesOf(ann)
  const photo = await files.add('plan', randomBytes(1000))
  expect(await (await fetch(await files.url('plan', photo))).arrayBuffer()).toHaveProperty('byteLength', 1000)
  expect(files.uploads.list).toMatchObject([{ document: 'plan', state: 'waiting', sent: 0 }])
  line.restore()
  await files.saved()
  expect(files.uploads.list).toEqual([])
  await call('ann', 'PUT', 'docs/plan', { type: 'lww', value: photo })
  expect((await filesOf(client('bob')).read('plan', photo)).size).toBe(1000)
})

test('50 MB over a line that breaks arrive whole, and hardly anything is sent twice', async () => {
  const { client, url, call } = await start()
  const line = await startProxy(Number(new URL(url).port))
  onTestFinished(() => line.close())
  const size = 50_000_000
  const content = randomBytes(size)
  const files = filesOf(client('ann', { url: line.url }))
  const photo = await files.add('plan', content)
  for (const share of [0.1, 0.3, 0.5, 0.7, 0.9]) {
    await expect.poll(() => line.sentBytes, { interval: 1 }).toBeGreaterThan(share * size)
    line.cut()
    line.restore()
  }
  await files.saved()
  expect(line.sentBytes).toBeLessThan(1.1 * size)
  await call('ann', 'PUT', 'docs/plan', { type: 'lww', value: photo })
  expect((await bytesOf(await filesOf(client('bob')).read('plan', photo))).equals(content)).toBe(true)
})

test('a refused file says why, until it is sent again or given up', async () => {
  const at = await startPeople({ files: 'memory:', fileLimits: { fileBytesMax: 1000 } })
  await at.call('ann', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  for (const [who, role] of Object.entries({ ann: 'owner', bob: 'reader' })) {
    await at.call('ann', 'PUT', `docs/plan/access/user:${who}`, { role })
  }
  const files = filesOf(at.client('bob'))
  const refused = await files.add('plan', randomBytes(10))
  const large = await files.add('plan', randomBytes(2000))
  await expect(files.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  await expect.poll(() => files.uploads.list.map(({ state }) => state)).toEqual(['refused', 'refused'])
  expect(files.uploads.list.map(({ error }) => error?.problem?.code)).toEqual([
    'PERMISSION_DENIED',
    'PERMISSION_DENIED',
  ])
  await at.call('ann', 'PUT', 'docs/plan/access/user:bob', { role: 'writer' })
  await files.uploads.retry()
  await expect.poll(() => files.uploads.list.map(({ error }) => error?.problem?.code)).toEqual(['LIMIT_EXCEEDED'])
  await files.uploads.discard(large.hash)
  await files.saved()
  expect((await filesOf(at.client('ann')).read('plan', refused)).size).toBe(10)
})

test('content that could run as a page has no type that runs', async () => {
  const { client } = await start()
  const files = filesOf(client('ann'))
  const page = await files.add('plan', new Blob(['<script>'], { type: 'text/html' }))
  expect((await files.read('plan', page)).type).toBe('application/octet-stream')
  await expect(files.read('plan', { ...page, hash: '../x' })).rejects.toMatchObject({ code: 'CLIENT_ARGUMENT' })
})

test('files of one person are not sent in the name of another', async () => {
  let who = 'anna'
  const at = await start({
    // The others are signed out on the device.
    authenticate: (_, { key = '', node }) => (node === 'phone' && key !== who ? false : identityOf(key)),
  })
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const device = at.client('phone', { url: line.url, auth: async () => who, storage: memoryStore() })
  const files = filesOf(device)
  await expect.poll(() => device.status.online).toBe(true)
  const signIn = async (next: string): Promise<void> => {
    line.cut()
    await expect.poll(() => device.status.online).toBe(false)
    who = next
  }
  const connect = async (): Promise<void> => {
    line.restore()
    device.connectNow()
    await expect.poll(() => device.status.online).toBe(true)
  }
  await signIn('anna')
  const annas = await files.add('plan', randomBytes(100))
  await signIn('ben')
  await connect()
  await expect.poll(() => files.uploads.list).toEqual([])
  const bens = await files.add('plan', randomBytes(100))
  await files.saved()
  await at.call('anna', 'PUT', 'docs/plan', { type: 'lww', value: [annas, bens] })
  const has = async ({ hash }: FileValue): Promise<boolean> =>
    (await at.call('anna', 'GET', `docs/plan/files/${hash}`).catch(() => ({ status: 200 }))).status === 200
  expect([await has(annas), await has(bens)]).toEqual([false, true])
  await signIn('anna')
  await connect()
  await expect.poll(() => has(annas)).toBe(true)
})

test('closing the client ends its files, and what was not sent stays on the device', async () => {
  const { client, url } = await start()
  const storage = fileFolder(join(directory, 'device'))
  const device = client('ann', { url: closedUrl })
  const files = openFiles(device, { storage })
  const photo = await files.add('plan', randomBytes(1000))
  const waiting = files.saved()
  await device.close()
  await expect(waiting).rejects.toMatchObject({ code: 'CLIENT_CLOSED' })
  await expect(files.read('plan', photo)).rejects.toMatchObject({ code: 'CLIENT_CLOSED' })
  const next = filesOf(client('ann', { url }), { storage: fileFolder(join(directory, 'device')) })
  await next.saved()
  expect((await next.read('plan', photo)).size).toBe(1000)
})

test('a device keeps what was used last', async () => {
  const { client, call } = await start()
  const files = filesOf(client('ann'))
  const photos = [await files.add('plan', randomBytes(600)), await files.add('plan', randomBytes(600))]
  await files.saved()
  await call('ann', 'PUT', 'docs/plan', { type: 'lww', value: photos })
  const storage = memoryFileStorage()
  const small = filesOf(client('bob'), { storage, limits: { keptBytesMax: 1000 } })
  for (const photo of photos) await small.read('plan', photo)
  expect((await storage.list()).map(({ hash }) => hash)).toEqual([photos[1]?.hash])
})
