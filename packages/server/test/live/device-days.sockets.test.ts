/** Random days of a device that two people use: each edit arrives once, in the name of the person who made it. */
import type { Client, ClientOptions, OpenDoc } from '@joinery/client'
import { Doc, defineSchema, list } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test } from 'vitest'
import { startProxy } from '../../../client/test/support/proxy.ts'
import { identityOf } from './people.ts'
import { startTeam } from './team.ts'

const schema = defineSchema({ items: list<string>() })
type Plan = OpenDoc<(typeof schema)['fields']>

const STEPS = 20
const SEEDS = process.env.JOINERY_SOAK ? 200 : 6
const limits = { connectRetryMsMin: 5, connectRetryMsMax: 40, markDelayMs: 5 }

/** The same numbers for the same seed. */
function dice(seed: number): (sides: number) => number {
  let state = seed * 2_654_435_761
  return (sides) => {
    state = (Math.imul(state ^ (state >>> 15), 2_246_822_519) + 374_761_393) >>> 0
    return state % sides
  }
}

async function startDay() {
  const store = memoryStore()
  const signedOut = new Set<string>()
  const at = await startTeam({ store, authenticate: (_, { key = '' }) => !signedOut.has(key) && identityOf(key) })
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const medium = memoryMedium()
  let who = 'anna'
  let client: Client
  let plan: Plan
  const open = async (): Promise<void> => {
    const options: Partial<ClientOptions> = { url: line.url, nodeId: 'tablet', auth: async () => who, limits }
    client = at.client(who, { ...options, storage: memoryStore({ medium }) })
    plan = client.open('plan', schema)
    await plan.ready
  }
  await open()
  // What was written before the server ever named anybody belongs to the first whom it names.
  await expect.poll(() => plan.status.connection).toBe('live')
  return {
    store,
    line,
    who: () => who,
    plan: () => plan,
    restart: async () => {
      await client.close()
      await open()
    },
    /** The server says who it is before anything else is written. */
    async signIn(next: string, isRestarted: boolean) {
      signedOut.add(who)
      signedOut.delete(next)
      who = next
      line.cut()
      await expect.poll(() => client.status.online).toBe(false)
      line.restore()
      if (isRestarted) await this.restart()
      else client.connectNow()
      await expect.poll(() => plan.status.connection).toBe('live')
    },
  }
}

test.each(Array.from({ length: SEEDS }, (_, i) => i + 1))(
  'seed %i',
  async (seed) => {
    const roll = dice(seed)
    const day = await startDay()
    const written: string[] = []
    for (let step = 0; step < STEPS; step += 1) {
      const action = roll(10)
      if (action < 5) {
        const item = `${day.who()} ${step}`
        written.push(item)
        day.plan().change(({ items }) => items.push(item))
      } else if (action === 5) day.line.cut()
      else if (action === 6) day.line.restore()
      else if (action === 7) await day.restart()
      else await day.signIn(day.who() === 'anna' ? 'ben' : 'anna', action === 8)
    }
    // Whoever is back sends the rest.
    for (const who of ['anna', 'ben', 'anna']) {
      await day.signIn(who, true)
      await day.plan().saved()
    }
    const seen: string[] = []
    const key = { tenant: 'acme', id: 'plan' }
    const head = await day.store.head(key)
    const doc = new Doc({ schema, actor: newActor('reader'), incarnation: head?.incarnation ?? '' })
    let author = ''
    doc.subscribe(({ patches }) => {
      for (const patch of patches)
        if ('value' in patch) seen.push(...[patch.value].flat().map((item) => `${author}: ${item}`))
    })
    for (const { change, attributes } of await day.store.log(key, { after: 0, limit: 1_000 })) {
      author = JSON.parse(attributes).subject
      doc.apply(change)
    }
    expect(seen.sort()).toEqual(written.map((item) => `user:${item.split(' ')[0]}: ${item}`).sort())
  },
  60_000,
)
