// Release test: random histories take long.
/**
 * After any edits, grants and lost connections, lists have exactly the documents that a filter over all of them finds.
 */
import { type Collection, collection, type DocumentList } from '@joinery/client'
import { defineSchema, lww } from '@joinery/core'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { startProxy } from '../../../client/test/support/proxy.ts'
import { type PeopleServer, startPeople } from './people.ts'

const schema = defineSchema({ status: lww<string>(), size: lww<number>() })

interface Card {
  readonly status: string
  readonly size: number
}

type Step =
  | { readonly type: 'write'; readonly name: string; readonly card: Card }
  | { readonly type: 'remove' | 'grant' | 'revoke'; readonly name: string }
  | { readonly type: 'cut' }
  | { readonly type: 'settle' }

const name = fc.integer({ min: 1, max: 6 }).map(String)
const card = fc.record({ status: fc.constantFrom('open', 'done'), size: fc.integer({ min: 1, max: 5 }) })
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ type: fc.constant('write' as const), name, card }) },
  { weight: 4, arbitrary: fc.record({ type: fc.constantFrom('remove', 'grant', 'grant', 'revoke'), name }) },
  { weight: 1, arbitrary: fc.constant({ type: 'cut' as const }) },
  { weight: 1, arbitrary: fc.constant({ type: 'settle' as const }) },
)

class World {
  readonly cards = new Map<string, Card>()
  readonly granted = new Set<string>()
  readonly #at: PeopleServer

  constructor(at: PeopleServer) {
    this.#at = at
  }

  async take(next: Exclude<Step, { type: 'cut' | 'settle' }>): Promise<void> {
    const path = `docs/card%2F${next.name}`
    const known = this.cards.has(next.name)
    if (next.type === 'write') {
      const fields = Object.entries(next.card).map(([field, value]) => [field, { type: 'lww', value }])
      const answer = await this.#at.call('anna', 'PUT', path, { type: 'doc', value: Object.fromEntries(fields) })
      expect(answer.status).toBe(known ? 200 : 201)
      this.cards.set(next.name, next.card)
    } else if (next.type === 'remove' && known) {
      await this.#at.call('anna', 'DELETE', path)
      this.cards.delete(next.name)
      this.granted.delete(next.name)
    } else if (next.type === 'grant' && known) {
      await this.#at.call('anna', 'PUT', `${path}/access/user:ben`, { role: 'reader' })
      this.granted.add(next.name)
    } else if (next.type === 'revoke' && this.granted.delete(next.name)) {
      await this.#at.call('anna', 'DELETE', `${path}/access/user:ben`)
    }
  }

  /** What ben sees of the cards that pass a filter. */
  find(filter: (card: Card) => boolean): { readonly id: string; readonly fields: Card }[] {
    const all = [...this.cards].filter(([each, fields]) => this.granted.has(each) && filter(fields))
    return all.map(([each, fields]) => ({ id: `card/${each}`, fields }))
  }
}

type Cards = Collection<typeof schema.fields, 'status' | 'size'>

const bySize = (a: { id: string; fields: Card }, b: { id: string; fields: Card }): number =>
  a.fields.size - b.fields.size || (a.id < b.id ? -1 : 1)

/** Lists with what each should have. */
const asked = (cards: Cards, world: World): [DocumentList<typeof schema.fields>, () => unknown][] => [
  [cards.find(), () => world.find(() => true).sort((a, b) => (a.id < b.id ? -1 : 1))],
  [cards.find({ where: { status: 'open' }, sort: 'size' }), () => world.find((c) => c.status === 'open').sort(bySize)],
  [
    cards.find({ where: { size: { from: 2 } }, sort: '-size', limit: 2 }),
    () =>
      world
        .find((c) => c.size >= 2)
        .sort((a, b) => bySize(b, a))
        .slice(0, 2),
  ],
]

test('equal a filter over all documents', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 5, maxLength: 40 }), async (steps) => {
      const at = await startPeople()
      await at.call('backend', 'PUT', 'access/rules', { documents: '*', who: 'user:anna', role: 'owner' })
      const line = await startProxy(Number(new URL(at.url).port))
      const client = at.client('ben', { url: line.url, limits: { connectRetryMsMin: 10, connectRetryMsMax: 20 } })
      const world = new World(at)
      const lists = asked(collection(client, 'card/', { schema, fields: ['status', 'size'] }), world)
      const settle = async (): Promise<void> => {
        for (const [list, expected] of lists) {
          await expect.poll(() => list.isLive).toBe(true)
          await expect.poll(() => list.items, { interval: 5 }).toEqual(expected())
        }
      }
      try {
        for (const next of steps) {
          if (next.type === 'settle') await settle()
          else if (next.type === 'cut') {
            line.cut()
            line.restore()
          } else await world.take(next)
        }
        await settle()
      } finally {
        await client.close()
        await line.close()
      }
    }),
    { numRuns: Number(process.env.JOINERY_RUNS ?? 15) },
  )
}, 240_000)
