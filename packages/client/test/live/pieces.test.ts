/** Single parts of what keeps a document on a device, where a scenario would meet the case only now and then. */
import { BroadcastChannel } from 'node:worker_threads'
import { defineSchema, orSet, SchemaDoc } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { expect, it } from 'vitest'
import { drawActor, randomName } from '../../src/client/host.ts'
import { localChange, nameOf } from '../../src/local/pending-changes.ts'
import { forIncarnation } from '../../src/local/restamp.ts'
import { findWritten } from '../../src/local/stored-document.ts'
import { ActorLock } from '../../src/tabs/actor-lock.ts'
import { Bus, type TabsPlatform } from '../../src/tabs/bus.ts'
import { LeaderElection } from '../../src/tabs/leader-election.ts'
import { webLocks } from '../support/locks.ts'

const schema = defineSchema({ tags: orSet<string>() })
const platform = () => ({ locks: webLocks(), BroadcastChannel }) as unknown as TabsPlatform
const entry = (text: string) => ({ change: new TextEncoder().encode(text), attributes: '' })

it('edits of several tabs keep their order when they are written anew', () => {
  const docs = ['one', 'two'].map(
    (node) => new SchemaDoc({ schema, incarnation: 'first', actor: drawActor(node, () => 1_700_000_000_000) }),
  ) as [SchemaDoc, SchemaDoc]
  const changes = [0, 1, 0, 1].map((tab, i) => {
    const doc = docs[tab] as SchemaDoc<(typeof schema)['fields']>
    const bytes = doc.change((root) => root.tags.add(`${i}`)) as Uint8Array
    // Each tab counts for itself.
    return localChange(bytes, tab === 0 ? 9 + i : i, 'written')
  })
  expect(forIncarnation(changes, 'second').map(nameOf)).toEqual(changes.map(nameOf))
})

it('what was written before a failure is told from what another tab had still under way', async () => {
  const store = memoryStore()
  const key = { tenant: 'acme', id: 'doc' }
  const written = ['by the tab before', 'a', 'b'].map(entry)
  await store.commit({ key, expectedVersion: 0, kind: 'begin', incarnation: 'x', attributes: '', entries: written })
  expect(await findWritten(store, key, 0, ['a', 'b', 'c'].map(entry))).toEqual({ written: 2, others: 1 })
  expect(await findWritten(store, key, 0, ['c'].map(entry))).toEqual({ written: 0, others: 3 })
  expect(await findWritten(store, key, 3, ['a'].map(entry))).toEqual({ written: 0, others: 0 })
})

it('a tab that asks twice for an actor at the same time writes under one', async () => {
  const bus = new Bus(randomName(), platform())
  const lock = new ActorLock(bus)
  const [first, second] = await Promise.all([lock.take([], 'a@drawn'), lock.take([], 'b@drawn')])
  expect([first, second, lock.actor]).toEqual(['a@drawn', 'a@drawn', 'a@drawn'])
  lock.release()
  bus.close()
})

it('a tab that leads is not told by a late message that another one does', async () => {
  const [name, origin] = [randomName(), platform()]
  const [one, two] = [new Bus(name, origin), new Bus(name, origin)]
  const leaders: string[] = []
  await new Promise<void>((onLead) => {
    new LeaderElection({ bus: one, topic: 'doc', onLead, onLeader: (leader) => leaders.push(leader) })
  })
  const answered = new Promise((resolve) => two.on('after', resolve))
  one.on('last', () => one.post('after', {}))
  two.post('seat/doc', { is: 'leads', news: undefined })
  two.post('last', {})
  await answered
  expect(leaders).toEqual([])
  one.close()
  two.close()
})
