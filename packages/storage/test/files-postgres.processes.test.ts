import { startPostgres } from '@joinery/test-servers'
import pg from 'pg'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { postgresFiles } from '../src/files/postgres.ts'
import { postgresStore } from '../src/postgres.ts'
import { testFileStore } from '../src/testing.ts'

const server = await startPostgres()
afterAll(() => server.remove())

async function open(place: string) {
  const schema = place.replaceAll('-', '_')
  // Files are beside the documents of a store.
  await (await postgresStore({ url: server.url, schema })).close()
  return postgresFiles({ url: server.url, schema })
}

testFileStore({ name: 'postgres', runner: { describe, test }, open, isShared: true })

test('a piece that was written is there after a crash of PostgreSQL', async () => {
  const files = await open('crash')
  await files.write('a', Buffer.from('one'))
  await server.crash()
  await server.start()
  await expect.poll(() => files.read('a').catch(() => undefined)).toEqual(Buffer.from('one'))
  await files.close()
})

test('the first write of a server does not wait for pg_dump', async () => {
  const [before, after] = [await open('dumped'), await open('dumped')]
  const dump = new pg.Client(server.url)
  onTestFinished(async () => void (await Promise.all([before.close(), after.close(), dump.end()])))
  await before.write('a', Buffer.from('one'))
  await dump.connect()
  await dump.query('BEGIN READ ONLY; LOCK TABLE dumped.file_pieces IN ACCESS SHARE MODE')
  await after.write('b', Buffer.from('two'))
  expect(await before.read('b')).toEqual(Buffer.from('two'))
})

test('a schema that does not exist is not an empty one', async () => {
  const files = await postgresFiles({ url: server.url, schema: 'mistyped' })
  onTestFinished(() => files.close())
  await expect(files.list('')[Symbol.asyncIterator]().next()).rejects.toThrow('no schema "mistyped"')
})

test('writers create the schema, also at the same time, and a store can follow them', async () => {
  const options = { url: server.url, schema: 'fresh' }
  const [one, other] = [await postgresFiles(options), await postgresFiles(options)]
  onTestFinished(async () => void (await Promise.all([one.close(), other.close()])))
  await Promise.all([one.prepare?.(), other.write('a', Buffer.from('one'))])
  await (await postgresStore(options)).close()
  expect(await one.read('a')).toEqual(Buffer.from('one'))
})
