/** A copy of a PostgreSQL store must not hide that a row of settings is gone. */
import { join } from 'node:path'
import { openStore, parseStoreUrl } from '@joinery/storage/url'
import { createDatabase } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import { startPeople } from '../../server/test/live/people.ts'
import { sql } from '../../storage/test/postgres-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

test('a migration stops at missing rules, and a backup closes their tenant', async () => {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  const server = await startPeople({ store: postgres.url })
  await server.call('backend', 'PUT', 'docs/bill', { type: 'lww', value: 1 })
  await server.call('backend', 'PUT', 'access/rules', { documents: '*', who: 'user:ann', role: 'writer' })
  await server.sync.close()
  await sql(postgres.url, `DELETE FROM joinery.host_values WHERE name = 'rules/acme'::bytea`)

  const directory = temporaryDirectory()
  const [file, to] = [join(directory, 'backup'), `sqlite:${join(directory, 'store')}`]
  const named = { code: 3, stderr: expect.stringContaining('rules/acme') }
  expect(await joineryHere(['migrate', '--from', postgres.url, '--to', `${to}-migrated`])).toMatchObject(named)
  expect(await joineryHere(['backup', '--store', postgres.url, file])).toMatchObject(named)
  expect(await joineryHere(['restore', file, '--store', to])).toMatchObject(named)
  const restored = await openStore(parseStoreUrl(to))
  expect(await restored.value('rules/acme').finally(() => restored.close())).toBe('[]')
})
