/** What `verify --repair` calls repaired passes the next `verify`. */
import { createDatabase } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import { startPeople } from '../../server/test/live/people.ts'
import { sql } from '../../storage/test/postgres-helpers.ts'
import { joineryHere } from './joinery.ts'

test('damage that a repair uncovers is repaired as well', async () => {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  const server = await startPeople({ store: postgres.url })
  for (const value of [1, 2, 3]) await server.call('backend', 'PUT', 'docs/bill', { type: 'lww', value })
  await server.sync.close()
  await sql(postgres.url, `UPDATE joinery.log SET ends = 'x'::bytea WHERE version = 2`)

  const verify = (...flags: string[]) => joineryHere(['verify', '--store', postgres.url, ...flags])
  expect(await verify('--repair')).toMatchObject({ code: 0, stdout: expect.stringContaining('repaired') })
  expect((await verify()).code).toBe(0)
})
