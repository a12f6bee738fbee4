/** Clients that write at once share commits, without waiting for a timer. */
import { Doc, defineSchema, encodeBundle, HybridClock, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { memoryStore } from '@joinery/storage/memory'
import { type Store, sessionLimits } from '@joinery/sync'
import { expect, onTestFinished, test, vi } from 'vitest'
import { yieldToEventLoop } from '../../src/documents/yield-to-event-loop.ts'
import { NOW_MS, testService } from '../http/harness.ts'

const schema = defineSchema({ body: text() })

async function start(store: Store = memoryStore()) {
  const service = testService(store)
  async function writer(node: string) {
    const principal = { tenant: 't', node }
    const actor = { id: newActor(node).id, clock: new HybridClock(() => NOW_MS) }
    const doc = new Doc({ actor, incarnation: 'life', schema })
    const wanted = { id: 'd', type: 'doc', actor: actor.id, from: { by: 'nothing' } } as const
    const { document } = await service.live.open(principal, wanted)
    const write = (length = 1) => {
      const payload = encodeBundle(Array.from({ length }, () => doc.change(({ body }) => body.insert(0, 'x'))!))
      return document.submit({ principal, source: doc, type: 'doc', mayRecover: false, payload })
    }
    return Object.assign(write, { feed: document.feed })
  }
  const stored = async () => (await store.head({ tenant: 't', id: 'd' }))?.version
  return { service, stored, anna: await writer('anna'), ben: await writer('ben') }
}

test('edits of one event loop turn share a commit, while time stands still', async () => {
  const { anna, ben } = await start()
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  for (const version of [3, 6, 9]) {
    expect(await Promise.all([anna(), ben(), anna()])).toMatchObject([{ version }, { version }, { version }])
  }
})

test('edits during a flush share the next commit, and nobody sees them before it', async () => {
  const store = memoryStore()
  const { anna, ben } = await start(store)
  const commit = store.commit.bind(store)
  let endFlush = (): void => {}
  const flushed = new Promise<void>((resolve) => {
    endFlush = resolve
  })
  store.commit = (held) => flushed.then(() => commit(held))
  const verdicts = []
  for (const write of [ben, anna, ben, anna]) {
    verdicts.push(write())
    await yieldToEventLoop()
  }
  expect(anna.feed.head).toBe(0)
  endFlush()
  expect((await Promise.all(verdicts)).map(({ version }) => version)).toEqual([1, 4, 4, 4])
})

test('a commit takes no further batch once it is full', async () => {
  const { anna, ben } = await start()
  const { commitChangesMax } = sessionLimits
  const verdicts = await Promise.all([ben(commitChangesMax), anna()])
  expect(verdicts.map(({ version }) => version)).toEqual([commitChangesMax, commitChangesMax + 1])
})

test('a server that stops stores the edits that wait for their round', async () => {
  const { anna, service, stored } = await start()
  void anna()
  await service.drain()
  expect(await stored()).toBe(1)
})
