/** Getting the data out of a PostgreSQL database that accepts no writes. */
import { join } from 'node:path'
import { startPostgres } from '@joinery/test-servers'
import { afterAll, expect, test } from 'vitest'
import { sql } from '../../storage/test/postgres-helpers.ts'
import { fill } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const primary = await startPostgres()
await fill(primary.url, 3)
const replica = await primary.startReplica()
afterAll(() => Promise.all([primary.remove(), replica.remove()]))
await sql(primary.url, 'ALTER DATABASE postgres SET default_transaction_read_only = on')

test.each([
  ['a read-only database', primary.url],
  ['a replica', replica.url],
])('backup, export and verify read %s', async (_, url) => {
  const directory = temporaryDirectory()
  const [backup, restored] = [join(directory, 'backup.jsonl'), `sqlite:${join(directory, 'restored')}`]
  expect(await joineryHere(['backup', '--store', url, backup])).toMatchObject({ code: 0 })
  expect(await joineryHere(['restore', '--store', restored, backup])).toMatchObject({ code: 0 })
  const verified = await joineryHere(['verify', '--store', url])
  expect(verified).toMatchObject({ code: 0, stdout: expect.stringMatching(/^[1-9]\d* documents/) })
  const documentsOf = async (store: string) => {
    const { code, stdout } = await joineryHere(['export', '--store', store])
    expect(code).toBe(0)
    return stdout.split('\n').filter((line) => line.includes('"incarnation"'))
  }
  const documents = await documentsOf(url)
  expect(documents).not.toEqual([])
  expect(documents).toEqual(await documentsOf(restored))
})

test('a command that writes says that the database is read-only', async () => {
  const { code, stderr } = await joineryHere(['keys', 'create', '--tenant', 'acme', '--store', primary.url])
  expect([code, stderr]).toEqual([1, expect.stringContaining('Make the database writable')])
})
