// Integration test: takes several seconds.
/** Clients that write at once share commits. The tests decide when a pause ends. */
import { Doc, defineSchema, encodeBundle, HybridClock, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { memoryStore } from '@joinery/storage/memory'
import { type Store, sessionLimits } from '@joinery/sync'
import { expect, test, vi } from 'vitest'
import { yieldToEventLoop } from '../../src/documents/yield-to-event-loop.ts'
import { NOW_MS, testService } from '../http/harness.ts'

const pauses = vi.hoisted((): (() => void)[] => [])
vi.mock('../../src/documents/yield-to-event-loop.ts', async (original) => ({
  ...(await original<object>()),
  sleep: () => new Promise<void>((resolve) => pauses.push(resolve)),
}))

const schema = defineSchema({ body: text() })

async function start(store: Store = memoryStore()) {
  pauses.length = 0
  const service = testService(store)
  async function writer(node: string, id = 'd') {
    const principal = { tenant: 't', node }
    const actor = { id: newActor(node).id, clock: new HybridClock(() => NOW_MS) }
    const doc = new Doc({ actor, incarnation: 'life', schema })
    const wanted = { id, type: 'doc', actor: actor.id, from: { by: 'nothing' } } as const
    const { document } = await service.live.open(principal, wanted)
    const write = (length = 1) => {
      const payload = encodeBundle(Array.from({ length }, () => doc.change(({ body }) => body.insert(0, 'x'))!))
      return document.submit({ principal, source: doc, type: 'doc', mayRecover: false, payload })
    }
    return Object.assign(write, { feed: document.feed })
  }
  const stored = async () => (await store.head({ tenant: 't', id: 'd' }))?.version
  return { service, stored, writer, anna: await writer('anna'), ben: await writer('ben') }
}

test('one writer, and writers who take turns, never wait', async () => {
  const { anna, ben } = await start()
  await Promise.all([anna(), anna(), anna()])
  for (const write of [ben, anna, ben]) {
    await yieldToEventLoop()
    await write()
  }
  expect(pauses).toEqual([])
})

test('edits during a pause share a commit, and nobody sees them before it', async () => {
  const { anna, ben, stored } = await start()
  await Promise.all([anna(), ben()])
  const verdicts = []
  for (const write of [anna, ben, anna]) {
    verdicts.push(write())
    await yieldToEventLoop()
  }
  expect([await stored(), anna.feed.head]).toEqual([2, 2])
  pauses.pop()?.()
  expect((await Promise.all(verdicts)).map(({ version }) => version)).toEqual([5, 5, 5])
})

test('documents share rounds, so two edits of one of them wait for one commit', async () => {
  const store = memoryStore()
  const { anna, ben, writer } = await start(store)
  const cleo = await writer('cleo', 'other')
  await Promise.all([anna(), ben()])
  const commits = vi.spyOn(store, 'commit')
  const verdicts = []
  for (const write of [cleo, anna, cleo]) {
    verdicts.push(write())
    await yieldToEventLoop()
  }
  expect(commits).not.toHaveBeenCalled()
  pauses.pop()?.()
  expect((await Promise.all(verdicts)).map(({ version }) => version)).toEqual([2, 3, 2])
  expect(commits).toHaveBeenCalledTimes(2)
})

test('on a store for several servers, a document does not wait for the rounds of another', async () => {
  const { anna, ben, writer } = await start(Object.assign(memoryStore(), { watch: () => () => {} }))
  const cleo = await writer('cleo', 'other')
  await Promise.all([anna(), ben()])
  expect(await cleo()).toMatchObject({ version: 1 })
  expect(pauses).toHaveLength(1)
})

test('pauses end when one writer is left', async () => {
  const { anna, ben } = await start()
  await Promise.all([anna(), ben()])
  for (let i = 0; i < 10; i += 1) {
    await yieldToEventLoop()
    pauses.at(-1)?.()
    await anna()
  }
  expect(pauses).toHaveLength(4)
})

test('a backlog of full commits does not wait', async () => {
  const { anna, ben, stored } = await start()
  const { commitChangesMax } = sessionLimits
  await Promise.all([anna(), ben(commitChangesMax), anna(commitChangesMax)])
  expect(await stored()).toBe(1 + 2 * commitChangesMax)
})

test('a server that stops during a pause stores the edits that wait', async () => {
  const { anna, ben, service, stored } = await start()
  await Promise.all([anna(), ben()])
  void anna()
  const atEnd = service.drain().then(stored)
  for (let i = 0; i < 10; i += 1) await yieldToEventLoop()
  pauses.pop()?.()
  expect(await atEnd).toBe(3)
})
