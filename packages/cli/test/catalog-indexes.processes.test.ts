// Release test: starts many processes.
/** The stored indexes of a catalog are never believed over its documents, whenever the node was killed. */
import { join } from 'node:path'
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { pace } from '../../../scripts/vitest/pace.ts'
import { type Serving, serve, temporaryDirectory } from './joinery.ts'

const ROUNDS = 3
const WRITES = 40
const ENTRIES = 60
/**
 * Longer than the indexes wait for further changes, so that some kills hit between a write and its index, and others
 * while it is stored.
 */
const LIFE_MS_MAX = 1_800

interface Item {
  readonly id: string
  readonly metadata: Readonly<Record<string, number>>
}

async function start(data: string): Promise<Serving> {
  return await serve(['--node-id', 'a', '--store', `sqlite:${data}`, '--log-level', 'error'], {}, ['catalog', 'serve'])
}

async function send(url: string, method: string, body?: object): Promise<void> {
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(url, { method, headers, ...(body !== undefined && { body: JSON.stringify(body) }) })
  expect([200, 201, 404]).toContain(response.status)
}

test('after any kill, queries find exactly what was written', { timeout: 240_000 }, async () => {
  const { below } = seededRandom(7)
  const data = join(temporaryDirectory(), 'catalog.sqlite')
  const expected = new Map<string, Item['metadata']>()
  for (let round = 0; round < ROUNDS; round += 1) {
    const node = await start(data)
    for (let i = 0; i < WRITES; i += 1) {
      const id = `e${below(ENTRIES)}`
      if (below(4) === 0) {
        await send(`${node.url}/images/remove/${id}`, 'DELETE')
        expected.delete(id)
      } else {
        const metadata = { size: below(10), round }
        await send(`${node.url}/images/add/${id}`, 'POST', metadata)
        expected.set(id, { ...expected.get(id), ...metadata })
      }
      if (i === WRITES / 2) await pace(below(LIFE_MS_MAX))
    }
    node.signal('SIGKILL')
    await node.exited
    const again = await start(data)
    for (const [q, matches] of [
      ['', () => true],
      ['size>4', ({ size = 0 }) => size > 4],
      [`round:${round}`, (metadata) => metadata.round === round],
    ] as const satisfies readonly (readonly [string, (metadata: Item['metadata']) => boolean])[]) {
      const query = new URLSearchParams({ q, sort: '-size', limit: '1000' })
      const { items } = (await (await fetch(`${again.url}/catalog/query?${query}`)).json()) as {
        readonly items: Item[]
      }
      const found = new Map(items.map(({ id, metadata }) => [id, metadata]))
      expect(found, `round ${round}, ${q}`).toEqual(new Map([...expected].filter(([, metadata]) => matches(metadata))))
    }
    expect(await again.stop()).toBe(0)
  }
})
