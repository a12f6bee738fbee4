// Integration test: many random inputs.
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { KeyValues } from '../src/key-value/journal.ts'
import { keyValueStore } from '../src/key-value.ts'
import { testStore } from '../src/testing.ts'
import { change, changesOf, doc, write } from './store-helpers.ts'

type Values = KeyValues & { readonly map: Map<string, string> }

function valuesIn(map: Map<string, string> = new Map()): Values {
  return {
    map,
    async get(key) {
      // As files do.
      if (!map.has(key)) throw new Error(`there is no ${key}`)
      return map.get(key)
    },
    put: async (key, value) => map.set(key, value),
    list: async () => map.keys(),
    remove: async (key) => map.delete(key),
  }
}

const places = new Map<string, Values>()

testStore({
  name: 'key-value',
  runner: { describe, test },
  async open(place) {
    const values = places.get(place) ?? valuesIn()
    places.set(place, values)
    return keyValueStore(values, { limits: { valueLengthMax: 1000 } })
  },
  supports: { persistence: true, singleOwner: true, manyOwners: 'it has one owner' },
  random: { seed: 1, runs: 10, steps: 150 },
})

describe('a key-value store', () => {
  test('that fails at any moment, also half-way, loses nothing that was acknowledged', async () => {
    const failures = fc.array(fc.constantFrom('before', 'half-way', 'after', 'never'), { maxLength: 60 })
    await fc.assert(
      fc.property(failures, fc.integer({ min: 40, max: 400 }), async (plan, valueLengthMax) => {
        const values = valuesIn()
        await (await keyValueStore(values)).close()
        const steps = [...plan]
        const put = async (key: string, value: string): Promise<void> => {
          const step = steps.shift() ?? 'never'
          if (step === 'half-way') values.map.set(key, value.slice(0, value.length / 2))
          if (step === 'after' || step === 'never') values.map.set(key, value)
          if (step !== 'never') throw new Error('the disk is gone')
        }
        const store = await keyValueStore({ ...values, put }, { limits: { valueLengthMax } })
        const acknowledged: string[] = []
        for (let i = 0; i < 12; i += 1) {
          const made = store.commit(change(doc, acknowledged.length, `${i}`))
          await made.then(() => acknowledged.push(`${i}`)).catch(({ code }) => expect(code).toBe('STORE_IO'))
          expect(await changesOf(store)).toEqual(acknowledged)
        }
        // The process ends here.
        const found = await changesOf(await keyValueStore({ ...values }, { limits: { valueLengthMax } }))
        expect(found.slice(0, acknowledged.length)).toEqual(acknowledged)
        expect(found.length - acknowledged.length).toBeLessThanOrEqual(1)
      }),
      { numRuns: 60 },
    )
  })

  test('keeps the size of its data, and leaves other keys alone', async () => {
    const values = valuesIn(new Map([['settings', 'dark']]))
    const store = await keyValueStore(values)
    for (let i = 0; i < 2500; i += 1) await store.setValue('name', `${i}`)
    expect(values.map.size).toBeLessThan(1100)
    expect(values.map.get('settings')).toBe('dark')
    await store.close()
    expect(await (await keyValueStore(values)).value('name')).toBe('2499')
  })

  test('is refused when a part of it is missing, or of a newer format', async () => {
    const values = valuesIn()
    const store = await keyValueStore(values)
    await write(store, 5)
    await store.close()
    const third = values.map.get('joinery.3.0') as string
    values.map.delete('joinery.3.0')
    await expect(keyValueStore(values)).rejects.toMatchObject({ code: 'STORE_FORMAT', isDamaged: true })
    values.map.set('joinery.3.0', third.replace('1:', '2:'))
    await expect(keyValueStore(values)).rejects.toThrow('the store has format 2, this version reads format 1')
    values.map.set('joinery.3.0', third)
    expect(await changesOf(await keyValueStore(values))).toHaveLength(5)
  })

  test('says what is wrong with its arguments, and that it is full', async () => {
    const { remove: _, ...partial } = valuesIn()
    await expect(keyValueStore(partial as KeyValues)).rejects.toThrow('`remove` is not a function')
    const put = () => Promise.reject(new Error('database or disk is full'))
    await expect(keyValueStore({ ...valuesIn(), put })).rejects.toMatchObject({ code: 'STORE_FULL' })
  })
})
