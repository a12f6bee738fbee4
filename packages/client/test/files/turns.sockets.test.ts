/** Ben signs in while calls for Ann's files are under way. */
import { defineSchema, list } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test } from 'vitest'
import { identityOf, startPeople } from '../../../server/test/live/people.ts'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { type FileValue, openFiles } from '../../src/files.ts'
import { startProxy } from '../support/proxy.ts'

const schema = defineSchema({ files: list<FileValue>() })
const CLOSED = { code: 'CLIENT_CLOSED' }
const outcomeOf = (call: Promise<unknown>) => call.catch((error: unknown) => error)

/** Holds up the calls of a method until the returned `release` is called. */
function hold<Name extends string>(object: Record<Name, (...args: never[]) => Promise<unknown>>, name: Name) {
  const method = object[name]
  const held: (() => void)[] = []
  object[name] = async (...args) => {
    await new Promise<void>((resolve) => held.push(resolve))
    return method.apply(object, args)
  }
  return {
    reached: () => expect.poll(() => held.length).toBeGreaterThan(0),
    release(): void {
      object[name] = method
      for (const resume of held) resume()
    },
  }
}

/** A new device, offline. */
async function start() {
  let who = 'ann'
  const at = await startPeople({ files: 'memory:', authenticate: () => identityOf(who) })
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  line.cut()
  const [store, storage] = [memoryStore(), memoryFileStorage()]
  const client = at.client('cookie', { url: line.url, storage: store })
  const files = openFiles(client, { storage, limits: { retryMsMin: 10, retryMsMax: 50 } })
  const doc = client.open('plan', schema)
  await doc.ready
  const disconnect = async () => {
    line.cut()
    await expect.poll(() => client.status.online).toBe(false)
  }
  const signIn = async (next: string) => {
    await disconnect()
    who = next
    line.restore()
    client.connectNow()
    await expect.poll(() => client.status.online).toBe(true)
  }
  return { doc, files, store, storage, disconnect, signIn }
}

test('saved() rejects if a file of the person before is unsent, which is sent when she is back', async () => {
  const { files, disconnect, signIn } = await start()
  await signIn('ann')
  await disconnect()
  await files.add('plan', new Blob(['scan']))
  const saved = outcomeOf(files.saved())
  await signIn('ben')
  expect(await saved).toMatchObject(CLOSED)
  await files.saved()
  await signIn('ann')
  await files.saved()
  expect(files.uploads.list).toEqual([])
})

test.each(['hashed', 'stored'])('add() rejects if the person changes while the file is %s', async (step) => {
  const { doc, files, storage, signIn } = await start()
  await signIn('ann')
  const content = new Blob(['scan'])
  const held = step === 'hashed' ? hold(content, 'arrayBuffer') : hold(storage, 'put')
  const added = outcomeOf(files.add(doc, content))
  await held.reached()
  await signIn('ben')
  held.release()
  expect(await added).toMatchObject(CLOSED)
  expect(await storage.list()).toHaveLength(step === 'hashed' ? 0 : 1)
})

test('add() rejects while the copy of the person before is shown', async () => {
  const { doc, files, store, signIn } = await start()
  await signIn('ann')
  await doc.loaded
  const held = hold(store, 'value')
  await signIn('ben')
  const added = outcomeOf(files.add(doc, new Blob(['scan'])))
  held.release()
  expect(await added).toMatchObject(CLOSED)
  await expect.poll(() => doc.status.connection).toBe('live')
  await files.add(doc, new Blob(['scan']))
})

test('the first sign-in is no change of person', async () => {
  const { doc, files, signIn } = await start()
  await files.add(doc, new Blob(['first']))
  const content = new Blob(['second'])
  const held = hold(content, 'arrayBuffer')
  const calls = Promise.all([files.saved(), files.add(doc, content)])
  await signIn('ann')
  held.release()
  await calls
})

test.each(['read', 'url'] as const)('%s() does not return a file of the person before', async (method) => {
  const { doc, files, storage, disconnect, signIn } = await start()
  await signIn('ann')
  await disconnect()
  const file = await files.add(doc, new Blob(['scan']))
  const held = hold(storage, 'content')
  const read = outcomeOf(files[method](doc, file, { signal: AbortSignal.timeout(500) }))
  await held.reached()
  await signIn('ben')
  held.release()
  expect(await read).toMatchObject({ name: 'TimeoutError' })
})
