/** A setting in PostgreSQL whose name is damaged looks absent. It must not let anybody in. */
import { randomBytes, randomUUID } from 'node:crypto'
import { postgresStore } from '@joinery/storage/postgres'
import { createDatabase } from '@joinery/test-servers'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { sql } from '../../../storage/test/postgres-helpers.ts'
import { openSignOuts } from '../../src/access/sign-outs.ts'
import { withReplacedSettings } from '../../src/recovery/settings.ts'
import { startPeople } from './people.ts'

const postgres = await createDatabase()
afterAll(() => postgres.remove())

async function database() {
  const schema = `s${randomUUID().replaceAll('-', '')}`
  const store = await postgresStore({ url: postgres.url, schema })
  onTestFinished(() => store.close())
  const rename = (prefix: string, at: number) =>
    sql(
      postgres.url,
      `UPDATE ${schema}.host_values SET name = set_byte(name, ${at}, get_byte(name, ${at}) # 4)
        WHERE position('${prefix}'::bytea in name) = 1`,
    )
  return { store, rename }
}

test.each([
  ['its prefix', 1],
  ['its tenant', 7],
])('a tenant stays closed if the name of its rules is damaged in %s', async (_, at) => {
  const { store, rename } = await database()
  const first = await startPeople({ store })
  await first.call('ann', 'PUT', 'docs/bill', { type: 'lww', value: 1 })
  await first.sync.close()
  await store.setValue('rules/acme', '[]')
  await store.setValue('rules-changed', 'once')
  await rename('rules/', at)
  const server = await startPeople({ store })
  expect((await server.call('eve', 'GET', 'docs/bill')).status).toBe(403)
  expect(server.logged.join('')).toContain('run joinery verify for repair instructions')
})

test('a sign-out whose name is damaged holds in a running server, and after a restart', async () => {
  const { store, rename } = await database()
  const open = () =>
    openSignOuts({ store: withReplacedSettings(store, Date.now, () => {}), random: randomBytes, nowMs: Date.now })
  const token = { tenant: 'acme', subject: 'user:ann', issuedAtMs: Date.now() - 1_000 }
  await (await open()).add({ tenant: 'acme', who: 'user:ann' })
  const running = await open()
  await rename('sign-out/', 1)
  await store.setValue('sign-outs-changed', 'again')
  await running.refresh()
  for (const signOuts of [running, await open()]) expect(signOuts.concerns(token, 0)).toBe(true)
})
