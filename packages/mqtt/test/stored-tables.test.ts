import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { StoredTables } from '../src/fields/stored-tables.ts'

const KEYS = 200

function storeOf(
  values: Map<string, string | undefined>,
  fails: () => 'before' | 'after' | undefined = () => undefined,
) {
  return {
    value: async (name: string) => values.get(name),
    async setValue(name: string, value: string | undefined) {
      const failure = fails()
      if (failure !== 'before') values.set(name, value)
      if (failure) throw new Error('disk full')
    },
  }
}

async function open(store: ReturnType<typeof storeOf>) {
  const tables = new StoredTables<{ fields: number }>(store, 'state', ['fields'])
  await tables.load()
  return tables
}

test('a restart finds what was last saved, also after failed writes', async () => {
  const random = seededRandom(1)
  const store = storeOf(new Map(), () => (['before', 'after'] as const)[random.below(12)])
  const expected = new Array<number | undefined>(KEYS).fill(undefined)
  let tables = await open(store)
  for (let step = 0; step < 400; step += 1) {
    for (let count = 1 + random.below(8); count > 0; count -= 1) {
      const key = random.below(KEYS)
      tables.set('fields', `${key}`, step)
      expected[key] = step
    }
    await tables.save(Promise.resolve()).catch(() => expect(tables.isDirty).toBe(true))
    if (tables.isDirty) continue
    const restarted = await open(store)
    expect(expected.map((_, key) => restarted.get('fields', `${key}`))).toEqual(expected)
    if (random.below(4) === 0) tables = restarted
  }
})

test('the state of 0.3.0 opens, and one changed entry is then written without the others', async () => {
  const fields = Array.from({ length: KEYS }, (_, key) => [`${key}`, key])
  const values = new Map([['state', JSON.stringify({ fields })]])
  const tables = await open(storeOf(values))
  await tables.save(Promise.resolve())
  tables.set('fields', '7', -1)
  await tables.save(Promise.resolve())
  expect(JSON.parse(values.get('state') ?? '').fields).toEqual(fields)
  expect(JSON.parse(values.get('state/recent') ?? '').fields).toEqual([['7', -1]])
})
