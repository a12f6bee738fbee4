// Release test: kills and evicts an object many times under load.
import { defineSchema, list } from '@joinery/core'
import { expect, test } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { discard } from '../../../client/test/support/discard.ts'
import { seededRandom } from '../../../testing/src/random.ts'
import { startTenants } from './tenants.ts'

const ROUNDS = process.env.JOINERY_SOAK ? 100 : 8
const schema = defineSchema({ items: list() })

test('SIGKILL and eviction at random lose nothing that was acknowledged', async () => {
  const { below } = seededRandom(Number(process.env.JOINERY_SEED ?? 1))
  const acme = { serviceLimits: { historyVersionsMin: 10, compactionMsMin: 0 } }
  const { workerd, call, client } = await startTenants({ acme }, 'crash-worker.ts')
  const read = async (path: string) => (await call('GET', `acme/v1/docs/${path}`)).json()
  const items: string[] = []
  for (let round = 0; round < ROUNDS; round += 1) {
    const clients = ['ann', 'ben', 'cat'].map((name) => client(`${name}-${round}`))
    const docs = clients.map((each) => each.open('shared', schema))
    await Promise.all(docs.map(({ ready }) => ready))
    const created: string[] = []
    const load = new AbortController()
    const repeat = async (write: (id: string) => Promise<unknown>, writer: number): Promise<void> => {
      for (let i = 0; !load.signal.aborted; i += 1) await write(`${round}-${writer}-${i}`)
    }
    const edits = docs.map((doc) => async (id: string) => {
      doc.change((root) => root.items.push(id))
      await doc.saved()
      items.push(id)
    })
    const put = async (id: string) => {
      const response = await call('PUT', `acme/v1/docs/${id}`, { type: 'orset', value: [id] })
      if (response.status === 201) created.push(id)
    }
    const before = items.length
    const writers = Promise.allSettled([...edits, put].map(repeat))
    await expect.poll(() => items.length > before + 20 && created.length > 0).toBe(true)
    await pace(below(100))
    const isKilled = round % 2 === 0
    if (isKilled) await workerd.kill()
    else expect((await call('GET', 'acme/healthz', undefined, { 'X-Evict': '1' })).status).toBe(503)
    // The clients must not return: they would restore what the server had lost, and hide the loss.
    load.abort()
    await Promise.all([...clients.map(discard), writers])
    if (isKilled) await workerd.restart()
    const stored = ((await read('shared')) as { value: { items: string[] } }).value.items
    const distinct = new Set(stored)
    expect(items.filter((item) => !distinct.has(item))).toEqual([])
    expect(stored).toHaveLength(distinct.size)
    for (const id of created) expect(await read(id)).toMatchObject({ value: [id] })
  }
})
