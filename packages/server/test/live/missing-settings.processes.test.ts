/** A setting in PostgreSQL whose whole row is gone looks absent. It must not let anybody in. */
import { randomBytes, randomUUID } from 'node:crypto'
import { postgresStore } from '@joinery/storage/postgres'
import { createDatabase } from '@joinery/test-servers'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { sql } from '../../../storage/test/postgres-helpers.ts'
import { openSignOuts } from '../../src/access/sign-outs.ts'
import { tokenLifeMsMax } from '../../src/access/token-life.ts'
import { openKeyRing } from '../../src/keys.ts'
import { withReplacedSettings } from '../../src/recovery/settings.ts'
import { verifyStore } from '../../src/recovery/verify.ts'
import { startPeople } from './people.ts'

const postgres = await createDatabase()
afterAll(() => postgres.remove())

const ann = { tenant: 'acme', who: 'user:ann' }

async function database() {
  const schema = `s${randomUUID().replaceAll('-', '')}`
  const store = await postgresStore({ url: postgres.url, schema })
  onTestFinished(() => store.close())
  const clock = { nowMs: Date.now() }
  const nowMs = () => clock.nowMs
  const asServer = () => ({
    store: withReplacedSettings(store, nowMs, () => {}),
    random: randomBytes,
    nowMs,
    now: nowMs,
  })
  const lose = (prefix: string) =>
    sql(postgres.url, `DELETE FROM ${schema}.host_values WHERE position('${prefix}'::bytea in name) = 1`)
  const verify = async (repair?: () => Promise<boolean>) => {
    const found: string[] = []
    await verifyStore(store, {
      scope: {},
      extracts: false,
      repair,
      onFinding: ({ record }) => void found.push(record.id),
    })
    return found
  }
  return { store, clock, asServer, lose, verify }
}

test.each(['this', 'an earlier'])(
  'a tenant stays closed if rules that %s release has set are gone',
  async (release) => {
    const { store, lose, verify } = await database()
    const rule = { documents: '*', who: 'user:ann', role: 'writer' }
    if (release !== 'this') await store.setValue('rules/acme', JSON.stringify([rule]))
    const first = await startPeople({ store })
    await first.call('backend', 'PUT', 'docs/bill', { type: 'lww', value: 1 })
    if (release === 'this') expect((await first.call('backend', 'PUT', 'access/rules', rule)).status).toBe(200)
    await first.sync.close()
    await lose('rules/')

    const server = await startPeople({ store })
    expect((await server.call('eve', 'GET', 'docs/bill')).status).toBe(403)
    expect((await server.call('other:eve', 'PUT', 'docs/bill', { type: 'lww', value: 1 })).status).toBeLessThan(300)
    expect(server.logged.join('')).toContain('run joinery verify for repair instructions')
    expect(await verify()).toEqual(['rules/acme'])
    await verify(async () => true)
    expect([await verify(), await store.value('rules/acme')]).toEqual([[], '[]'])
  },
)

test('a sign-out whose row is gone holds in a running server, after a restart, and after a repair', async () => {
  const { store, clock, asServer, lose, verify } = await database()
  const running = await openSignOuts(asServer())
  await running.add(ann)
  await lose('sign-out/')
  await store.setValue('sign-outs-changed', 'again')
  await running.refresh()
  const restarted = await openSignOuts(asServer())
  await verify(async () => true)
  expect(await verify()).toEqual([])
  const token = { tenant: 'acme', subject: 'user:ann', issuedAtMs: clock.nowMs - 1_000 }
  for (const each of [running, restarted, await openSignOuts(asServer())]) expect(each.concerns(token, 0)).toBe(true)
})

test('an old sign-out that an earlier release removes, even by a clock that is ahead, signs nobody out', async () => {
  const { store, clock, asServer, lose } = await database()
  await (await openSignOuts(asServer())).add(ann)
  clock.nowMs += tokenLifeMsMax - 60_000
  await lose('sign-out/')
  const token = { tenant: 'acme', subject: 'user:ben', issuedAtMs: clock.nowMs - 1_000 }
  expect((await openSignOuts(asServer())).concerns(token, 0)).toBe(false)
  expect(await store.values('own/')).toEqual([])
})

test('keys are still required if the row of the last one is gone', async () => {
  const { asServer, lose, verify } = await database()
  const { id } = await (await openKeyRing(asServer())).create({ tenant: 'acme', name: 'only' })
  await lose('key/')
  expect((await openKeyRing(asServer())).required()).toBe(true)
  expect(await verify(async () => true)).toEqual([`key/${id}`])
  expect(await verify()).toEqual([])
  expect((await openKeyRing(asServer())).required()).toBe(true)
})
