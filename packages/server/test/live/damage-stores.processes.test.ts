/** A damaged change in PostgreSQL and LevelDB: webhooks continue past it, and a device repairs the document. */
import { randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defineSchema, text } from '@joinery/core'
import { levelStore } from '@joinery/storage/leveldb'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { postgresStore } from '@joinery/storage/postgres'
import type { Store } from '@joinery/sync'
import { createDatabase } from '@joinery/test-servers'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { openDatabase } from '../../../storage/src/leveldb/database.ts'
import { logKey } from '../../../storage/src/leveldb/keys.ts'
import { defaultLevelLimits } from '../../../storage/src/leveldb/limits.ts'
import { sql } from '../../../storage/test/postgres-helpers.ts'
import { startReceiver } from '../webhooks/receiver.ts'
import { startPeople } from './people.ts'

const postgres = await createDatabase()
afterAll(() => postgres.remove())

const schema = defineSchema({ note: text() })

interface Disk {
  open(): Promise<Store>
  /** Changes a byte of version 2 of `bill`, in a way that the database itself does not notice. */
  damage(): Promise<unknown>
}

function inPostgres(): Disk {
  const name = `s${randomUUID().replaceAll('-', '')}`
  return {
    open: () => postgresStore({ url: postgres.url, schema: name }),
    damage: () =>
      sql(
        postgres.url,
        `UPDATE ${name}.log SET change = set_byte(change, 3, get_byte(change, 3) # 4) WHERE version = 2`,
      ),
  }
}

function inLevelDb(): Disk {
  const path = mkdtempSync(join(tmpdir(), 'joinery-damage-'))
  onTestFinished(() => rmSync(path, { recursive: true, force: true }))
  return {
    open: () => levelStore({ path }),
    async damage() {
      const database = await openDatabase({ path: join(path, 'joinery-leveldb-1'), limits: defaultLevelLimits })
      const key = logKey({ tenant: 'acme', id: 'bill' }, 2)
      const bytes = Buffer.from((await database.get(key)) as Uint8Array)
      bytes.write('900', bytes.indexOf('100'))
      await database.put(key, bytes)
      await database.close()
    },
  }
}

async function start(disk: Disk) {
  const store = await disk.open()
  onTestFinished(() => store.close())
  const webhookLimits = { redeliveryMsMin: 10, redeliveryMsMax: 50 }
  const server = await startPeople({ store, sessionLimits: { retryAfterMs: 20 }, privateWebhooks: true, webhookLimits })
  return { ...server, stop: () => server.sync.close().then(() => store.close()) }
}

describe.each([
  ['PostgreSQL', inPostgres],
  ['LevelDB', inLevelDb],
])('%s', (_, newDisk) => {
  test('webhooks skip a damaged change, and its author brings it back', async () => {
    const disk = newDisk()
    const medium = memoryMedium()
    const receiver = await startReceiver()
    await receiver.stop()
    let server = await start(disk)
    expect((await server.call('backend', 'POST', 'webhooks', { url: receiver.url })).status).toBe(201)
    const client = server.client('ann', { storage: memoryStore({ medium }) })
    const doc = client.open('bill', schema)
    await doc.ready
    await doc.loaded
    for (const added of ['please ', 'pay 100', ' euros']) {
      doc.change(({ note }) => note.insert(note.length, added))
      await doc.saved()
    }
    await client.close()
    await server.call('backend', 'PUT', 'docs/letter', { type: 'lww', value: 'hello' })
    await server.stop()
    await disk.damage()

    await receiver.start()
    server = await start(disk)
    const read = () => server.call('backend', 'GET', 'docs/bill')
    expect(await read()).toMatchObject({ status: 503, json: { code: 'STORE_DAMAGED' } })
    const delivered = () => receiver.accepted.map(({ document, version }) => `${document} ${version}`).sort()
    await expect.poll(delivered).toEqual(expect.arrayContaining(['bill 3', 'letter 1']))
    expect(delivered()).not.toContain('bill 2')

    server.client('ann', { storage: memoryStore({ medium }) }).open('bill', schema)
    await expect.poll(async () => (await read()).json.value).toEqual({ note: 'please pay 100 euros' })
    await server.stop()
    server = await start(disk)
    expect((await read()).json.value).toEqual({ note: 'please pay 100 euros' })
  })
})
