// Release test: starts PostgreSQL for one scenario.
/** Two servers keep the versions of one document in one PostgreSQL. */
import { postgresStore } from '@joinery/storage/postgres'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { caller, DAY_MS, everythingIn, historyServer } from './history-server.ts'

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

test('no name is lost or doubled, and a deletion leaves none', async () => {
  const clock = { nowMs: Date.UTC(2030, 0, 1) }
  const start = async () => {
    const store = await postgresStore({ url: postgres.url })
    onTestFinished(() => store.close())
    return historyServer({ store, clock })
  }
  const [a, b] = [await start(), await start()]
  const values = new Map<number, string>()
  for (let day = 0; day < 6; day += 1) {
    const [one, other] = await Promise.all([a.write(`a ${day}`), b.write(`b ${day}`)])
    values.set(one, `a ${day}`).set(other, `b ${day}`)
    const name = (at: typeof a, version: number) => at.versions.name(caller, 'plan', { name: `v${version}`, version })
    await Promise.all([name(a, one), name(b, one), name(b, other), name(a, other), a.sweep(), b.sweep()])
    clock.nowMs += DAY_MS
  }
  await b.overrun()
  expect((await a.list()).filter(({ name }) => name !== undefined)).toHaveLength(values.size)
  expect((await everythingIn(a.store)).match(/namedAtMs/g)).toHaveLength(values.size)
  for (const [version, value] of values) expect(await b.read(version)).toBe(value)
  await Promise.allSettled([a.versions.name(caller, 'plan', { name: 'late' }), b.service.remove(caller, 'plan')])
  expect(await everythingIn(a.store)).not.toMatch(/namedAtMs|untilMs|filler/)
})
