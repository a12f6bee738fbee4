/** A document that the backup of a damaged store left out has lost its grants, and its files are still there. */
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { defineSchema, lww } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { DatabaseSync } from '@photostructure/sqlite'
import { expect, test } from 'vitest'
import { type PeopleServer, startPeople } from '../../server/test/live/people.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const schema = defineSchema({ note: lww<string>() })
const OF_PLAN = `document = (SELECT document FROM documents WHERE CAST(id AS TEXT) = 'plan')`
const hash = createHash('sha256').update('secret').digest('hex')

const askForFile = ({ url }: PeopleServer, who: string, init: RequestInit = {}) =>
  fetch(`${url}/v1/docs/plan/files/${hash}`, {
    ...init,
    headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': who, 'X-API-Key': who },
  })

test.each([
  ['backup, restore'],
  ['backup, restore, backup, restore'],
  ['export, import'],
  ['backup --no-files, restore'],
  ['backup --no-files, import'],
])('an old copy from when it was open exposes no later file after %s', async (commands) => {
  const directory = temporaryDirectory()
  const storeOf = (n: number) => `sqlite:${join(directory, `${n}`)}`
  // Files that the archive lacks stay where they are.
  const place = commands.includes('--no-files') && { files: `folder:${join(directory, 'files')}` }
  const optionsOf = (n: number) => ({ store: storeOf(n), ...place })
  const medium = memoryMedium()
  const onDevice = (server: PeopleServer) => {
    const storage = memoryStore({ medium })
    const client = server.client('cat', { storage })
    return { doc: client.open('plan', schema), close: () => client.close().then(() => storage.close()) }
  }
  const first = await startPeople(optionsOf(0))
  const cat = onDevice(first)
  await cat.doc.loaded
  cat.doc.change(({ note }) => note.set('harmless'))
  await cat.doc.saved()
  await cat.close()
  await first.call('ann', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  expect((await askForFile(first, 'ann', { method: 'PUT', body: 'secret' })).ok).toBe(true)
  await first.call('ann', 'PUT', 'docs/other', { type: 'lww', value: 1 })
  await first.sync.close()
  const database = new DatabaseSync(join(directory, '0'))
  database.exec(`UPDATE log SET checksum = checksum + 1 WHERE ${OF_PLAN}`)
  database.close()

  let copies = 0
  for (const [command = '', ...flags] of commands.split(', ').map((line) => line.split(' '))) {
    const file = join(directory, `archive-${copies}`)
    if (command === 'restore' || command === 'import') copies += 1
    await joineryHere([command, file, '--store', storeOf(copies), ...flags])
  }
  const second = await startPeople(optionsOf(copies))
  onDevice(second)
  await expect.poll(async () => (await second.call('backend', 'GET', 'docs/plan')).status).toBe(200)
  for (const who of ['cat', 'bob']) expect((await askForFile(second, who)).status).toBe(403)
  await second.call('backend', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  expect(await (await askForFile(second, 'ann')).text()).toBe('secret')
  await second.sync.close()
})
