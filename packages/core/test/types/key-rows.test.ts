// Release test: takes over ten seconds.
/** The table that finds the row of a key, beside a plain `Map`, on the same random steps. */
import { expect, it } from 'vitest'
import { KeyRows, NONE } from '../../src/kernel/key-rows.ts'
import { seeded } from '../fuzz/random.ts'

const KEYS = 400
const STEPS = 4000

/** The hash looks at the last of three characters, where all of these are the same. */
function meets(i: number): string {
  const [a, b, c, d] = `${i}`.padStart(4, '0')
  return `${a}${b}.${c}${d}.${'...'.repeat(20)}`
}

it.each([
  ['keys as they come', (i: number) => `key ${i}`],
  ['keys that all want one place', meets],
])('%s are found by their rows', (_, keyOf) => {
  for (let seed = 1; seed <= 10; seed += 1) {
    const { int, chance, pick } = seeded(seed)
    const rows = new KeyRows<string>()
    const model = new Map<string, number>()
    const free: number[] = []
    const takeRow = (): number => free.pop() ?? rows.keys.length
    for (let step = 0; step < STEPS; step += 1) {
      const key = keyOf(int(KEYS))
      const row = rows.get(key)
      expect(row).toBe(model.get(key) ?? NONE)
      if (row === NONE) {
        const taken = takeRow()
        rows.set(key, taken)
        model.set(key, taken)
      } else if (chance(0.6)) {
        const taken = takeRow()
        rows.move(row, taken)
        model.set(key, taken)
        free.push(row)
      } else {
        rows.delete(row)
        model.delete(key)
        free.push(row)
      }
      const other = pick([...model.keys(), ''])
      expect(rows.get(other)).toBe(model.get(other) ?? NONE)
      expect(rows.size).toBe(model.size)
    }
  }
})
