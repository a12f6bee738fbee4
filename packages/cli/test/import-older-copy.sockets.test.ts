// Integration test: starts servers for many scenarios.
/** No import puts later versions and files under the grants of an older copy of their document. */
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, test } from 'vitest'
import { type PeopleServer, startPeople } from '../../server/test/live/people.ts'
import { withStore } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const OF_PLAN = `document = (SELECT document FROM documents WHERE CAST(id AS TEXT) = 'plan')`
const hash = createHash('sha256').update('secret').digest('hex')

const ask = ({ url }: PeopleServer, who: string, path: string, init: RequestInit = {}) =>
  fetch(`${url}/v1/docs/plan/${path}`, {
    ...init,
    headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': who, 'X-API-Key': who },
  })

async function secretsFor(server: PeopleServer, who: string) {
  const versions = await (await ask(server, who, 'versions')).text()
  return { version: versions.includes('salaries'), file: (await ask(server, who, `files/${hash}`)).ok }
}

/** Bob is a reader in the backup `early`, and no longer in `late`. The backup `damaged` has left the document out. */
async function backups() {
  const directory = temporaryDirectory()
  const [source, store] = [`sqlite:${join(directory, 'source')}`, `sqlite:${join(directory, 'target')}`]
  const backup = (name: string) => joineryHere(['backup', join(directory, name), '--store', source])
  const first = await startPeople({ store: source })
  await first.call('ann', 'PUT', 'docs/other', { type: 'lww', value: 1 })
  await first.call('ann', 'PUT', 'docs/plan', { type: 'lww', value: 'harmless' })
  await first.call('ann', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  await first.call('ann', 'PUT', 'docs/plan/access/user:bob', { role: 'reader' })
  await first.sync.close()
  await backup('early')
  const second = await startPeople({ store: source })
  await second.call('ann', 'DELETE', 'docs/plan/access/user:bob')
  await ask(second, 'ann', `files/${hash}`, { method: 'PUT', body: 'secret' })
  await second.call('ann', 'PUT', 'docs/plan', { type: 'lww', value: hash })
  await second.call('ann', 'POST', 'docs/plan/versions', { name: 'salaries' })
  await second.sync.close()
  await backup('late')
  const database = new DatabaseSync(join(directory, 'source'))
  database.exec(`UPDATE log SET checksum = checksum + 1 WHERE ${OF_PLAN}`)
  database.close()
  await backup('damaged')
  const run = (command: string, name: string) =>
    joineryHere([
      command,
      join(directory, name),
      '--store',
      store,
      ...(command === 'import' ? ['--existing', 'skip'] : ['--as-of-backup']),
    ])
  return { store, run }
}

const removeMarks = (store: string) =>
  withStore(store, async (opened) => {
    for (const { name } of await opened.values('lost-grants/')) await opened.setValue(name, undefined)
  })

test.each([
  ['restore', true],
  ['import', true],
  ['restore', false],
])('an older copy arrives closed after the %s of a backup that left it out (marked: %s)', async (command, isMarked) => {
  const { store, run } = await backups()
  await run(command, 'damaged')
  if (!isMarked) await removeMarks(store)
  expect(await run('import', 'early')).toMatchObject({ code: 0, stderr: expect.stringMatching(/"plan".*reopen/) })
  const server = await startPeople({ store })
  expect(await secretsFor(server, 'bob')).toEqual({ version: false, file: false })
  expect((await server.call('ann', 'GET', 'docs/other')).status).toBe(200)
  await server.call('backend', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  expect(await secretsFor(server, 'ann')).toEqual({ version: true, file: true })
  expect(await secretsFor(server, 'bob')).toEqual({ version: false, file: false })
  await server.sync.close()
})

test.each(['damaged', 'late'])('the %s backup adds nothing to an older copy in the store', async (name) => {
  const { store, run } = await backups()
  await run('restore', 'early')
  expect(await run('import', name)).toMatchObject({ code: 0, stderr: expect.stringMatching(/"plan".* were skipped/) })
  const server = await startPeople({ store })
  expect((await server.call('bob', 'GET', 'docs/plan')).status).toBe(200)
  expect(await secretsFor(server, 'bob')).toEqual({ version: false, file: false })
  await server.sync.close()
  expect((await joineryHere(['verify', '--store', store])).code).toBe(0)
})
