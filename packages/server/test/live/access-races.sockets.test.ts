/**
 * Races between edits and the end of a permission: nothing is stored after the answer to whoever took it away, and what
 * is refused is never lost silently. `JOINERY_SOAK=1` runs a thousand.
 */
import { defineSchema, gSet } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import type { Commit, Store } from '@joinery/sync'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { discard } from '../../../client/test/support/discard.ts'
import type { DocumentService } from '../../src/document-service.ts'
import type { Caller } from '../../src/types.ts'
import { type PeopleServer, startPeople } from './people.ts'

const RUNS = process.env.JOINERY_SOAK === undefined ? 20 : 1_000
const schema = defineSchema({ items: gSet<string>() })
const backend: Caller = { tenant: 'acme', node: 'backend' }

/** How Ben's permission begins, and how it is taken away. */
const ways: Readonly<Record<string, (service: DocumentService, id: string, begins: boolean) => Promise<unknown>>> = {
  'the grant of a person': (service, id, begins) =>
    service.access!.set(backend, id, { who: 'user:ben', role: begins ? 'writer' : 'none' }),
  'the role that a group is granted': (service, id, begins) =>
    service.access!.set(backend, id, { who: 'group:design', role: begins ? 'writer' : 'reader' }),
  'a rule of the tenant': (service, id, begins) =>
    begins
      ? service.rules!.setRule(backend, { documents: id, who: 'user:ben', role: 'writer' })
      : service.rules!.removeRule(backend, { documents: id, who: 'user:ben' }),
  'the field of a rule': (service, id, begins) =>
    service.rules!.setRule(backend, {
      documents: id,
      who: 'group:design',
      role: 'writer',
      fields: { items: begins ? 'writer' : 'owner' },
    }),
}

/** A store that takes its time, as disks do, and reports each commit at the moment when it is made. */
function observed(store: Store, onCommit: (commit: Commit) => void): Store {
  return new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name, target)
      if (typeof value !== 'function') return value
      if (name !== 'commit') return value.bind(target)
      return async (commit: Commit) => {
        await pace(2)
        onCommit(commit)
        return target.commit(commit)
      }
    },
  })
}

interface Race {
  readonly way: string
  readonly afterMs: number
  readonly pauseMs: number
}

/** Ben edits over a live connection and over HTTP while his permission ends. */
async function race(at: PeopleServer, id: string, { way, afterMs, pauseMs }: Race, events: string[]): Promise<void> {
  const { service } = at.sync
  const change = ways[way]!
  await service.put(backend, id, { type: 'doc', value: { items: { type: 'gset', value: [] } } })
  await change(service, id, true)
  const client = at.client('ben+design', { nodeId: `ben-${id}` })
  const doc = client.open(id, schema)
  await expect.poll(() => doc.access.role).toBe('writer')
  let isOver = false
  const live = new Set<string>()
  const overHttp = new Map<string, number>()
  const editLive = async (): Promise<void> => {
    while (!isOver && doc.access.mayWrite(['items'])) {
      const item = `live ${live.size}`
      doc.change(({ items }) => items.add(item))
      live.add(item)
      await pace(pauseMs)
    }
  }
  const editOverHttp = async (): Promise<void> => {
    for (let i = 0; !isOver; i += 1) {
      const ops = [{ path: ['items'], of: 'gset', type: 'add', elem: `http ${i}` }]
      overHttp.set(`http ${i}`, (await at.call('ben+design', 'POST', `docs/${id}/ops`, { type: 'doc', ops })).status)
    }
  }
  const edits = [editLive(), editOverHttp()]
  await pace(afterMs)
  await change(service, id, false)
  events.push(`${id} ended`)
  await pace(10)
  isOver = true
  await Promise.all(edits)
  await expect.poll(() => doc.status.pending === doc.refused.list.length).toBe(true)
  const { value } = await service.get(backend, id)
  const stored = new Set((value as { readonly items?: readonly string[] }).items)
  const refused = JSON.stringify(doc.refused.list.map(({ patches }) => patches))
  for (const item of live) expect(stored.has(item) || refused.includes(`"${item}"`), `${item} is lost`).toBe(true)
  for (const [item, status] of overHttp)
    expect([status, stored.has(item)]).toEqual(status === 200 ? [200, true] : [403, false])
  await discard(client)
}

test(
  'no edit is stored after the answer to the end of its permission, and none is lost silently',
  async () => {
    const events: string[] = []
    const store = observed(memoryStore(), ({ key, entries }) => {
      // Of Ben's devices, not of the backend.
      if (entries.some(({ attributes }) => attributes.includes('"node":"ben'))) events.push(`${key.id} edited`)
    })
    const at = await startPeople({ store })
    let runs = 0
    const one = fc.record({
      way: fc.constantFrom(...Object.keys(ways)),
      afterMs: fc.integer({ min: 0, max: 30 }),
      pauseMs: fc.integer({ min: 0, max: 3 }),
    })
    await fc.assert(
      fc.property(one, async (chosen) => {
        runs += 1
        const id = `doc-${runs}`
        await race(at, id, chosen, events)
        const own = events.splice(0).filter((event) => event.startsWith(`${id} `))
        expect(own.indexOf(`${id} ended`)).toBe(own.length - 1)
      }),
      { numRuns: RUNS, endOnFailure: true },
    )
    expect(runs).toBeGreaterThanOrEqual(RUNS)
  },
  20_000 + RUNS * 1_000,
)

test('a document that is being created when a rule ends is stored before the answer', async () => {
  const events: string[] = []
  const { sync } = await startPeople({ store: observed(memoryStore(), ({ key }) => events.push(`${key.id} stored`)) })
  const ben: Caller = { tenant: 'acme', node: 'phone', subject: 'user:ben' }
  await ways['a rule of the tenant']!(sync.service, 'new', true)
  let isCreated = false
  const creating = sync.service.put(ben, 'new', { type: 'lww', value: 1 }).finally(() => {
    isCreated = true
  })
  while (sync.service.backlog.tasks === 0 && !isCreated) await pace(0)
  await ways['a rule of the tenant']!(sync.service, 'new', false)
  events.push('ended')
  await creating.catch(() => {})
  expect(events.at(-1)).toBe('ended')
})
