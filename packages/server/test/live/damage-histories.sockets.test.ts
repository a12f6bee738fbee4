// Release test: restarts a server many times.
/** Whatever a document has been through, an owner's device that has all of it repairs any one damaged record. */
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { defineSchema, text } from '@joinery/core'
import { archiveLimits } from '@joinery/storage/archive'
import { readDocument } from '@joinery/storage/internal'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import { sqliteStore } from '@joinery/storage/sqlite'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { acceptLoss, type Finding, verifyStore } from '../../src/recovery/verify.ts'
import type { PeopleServer } from './people.ts'
import { startTeam } from './team.ts'

const schema = defineSchema({ note: text() })
const key = { tenant: 'acme', id: 'bill' }
const SNAPSHOT = 'snapshots'
const entry = (version: number) => `log WHERE version = ${version}`

/** A store, and Ann's phone. Each step runs a server of its own. */
class World {
  readonly #directory = mkdtempSync(join(tmpdir(), 'joinery-histories-'))
  readonly #phone = memoryMedium()
  #path = join(this.#directory, 'store')
  #copies = 0

  constructor() {
    onTestFinished(() => rmSync(this.#directory, { recursive: true, force: true }))
  }

  async withStore<T>(task: (store: Store) => Promise<T>): Promise<T> {
    const store = await sqliteStore({ path: this.#path })
    return task(store).finally(() => store.close())
  }

  serve<T>(task: (server: PeopleServer) => Promise<T>): Promise<T> {
    return this.withStore(async (store) => {
      const server = await startTeam({ store, sessionLimits: { retryAfterMs: 20 } }, 'owner')
      return task(server).finally(() => server.sync.close())
    })
  }

  /** Adds each text as a change, and returns the note once the server has the same as the device. */
  visit(texts: readonly string[] = [], who = 'ann', medium: MemoryMedium = this.#phone): Promise<string> {
    return this.serve(async (server) => {
      const storage = memoryStore({ medium })
      const client = server.client(who, { storage })
      const doc = client.open(key.id, schema)
      await doc.ready
      const isLevel = async () => {
        const { status, json } = await server.call('backend', 'GET', 'docs/bill')
        return status !== 503 && (json.value?.note ?? '') === `${doc.root.note}`
      }
      await expect.poll(isLevel, { interval: 20 }).toBe(true)
      for (const added of texts) {
        doc.change(({ note }) => note.insert(note.length, added))
        await doc.saved()
      }
      const note = `${doc.root.note}`
      await client.close().then(() => storage.close())
      return note
    })
  }

  /** Returns a function that restores the backup. */
  backUp(): () => void {
    this.#copies += 1
    const path = join(this.#directory, `copy-${this.#copies}`)
    copyFileSync(this.#path, path)
    return () => {
      this.#path = path
    }
  }

  /** Leaves the store for an empty one. */
  lose(): void {
    this.#path += '-new'
  }

  damage(rows: string): void {
    const [table, condition = 'true'] = rows.split(' WHERE ')
    const database = new DatabaseSync(this.#path)
    const { changes } = database.prepare(`UPDATE ${table} SET checksum = checksum + 1 WHERE ${condition}`).run()
    database.close()
    expect(changes).toBe(1)
  }

  verify(): Promise<Finding[]> {
    const findings: Finding[] = []
    const onFinding = (finding: Finding) => void findings.push(finding)
    return this.withStore((store) => verifyStore(store, { scope: {}, extracts: true, onFinding })).then(() => findings)
  }
}

/** Adds three entries: two changes, and a recovery that contains them. */
async function recover(world: World): Promise<void> {
  await world.visit(['a', 'b'])
  const restore = world.backUp()
  await world.visit(['c'])
  restore()
  await world.visit()
}

async function repairWith(world: World, repair: () => Promise<unknown>): Promise<void> {
  await world.visit(['a', 'b', 'c'])
  world.damage(entry(2))
  await repair()
}

const histories: Record<string, readonly [(world: World) => Promise<unknown>, ...records: string[]]> = {
  recovered: [recover, entry(1), entry(3)],
  'recovered twice': [(world) => recover(world).then(() => recover(world)), entry(3), entry(6)],
  'missing and recovered': [
    async (world) => {
      await world.visit(['a'])
      world.lose()
      await recover(world)
    },
    entry(1),
  ],
  imported: [
    async (world) => {
      await recover(world)
      const document = await world.withStore((store) => readDocument(store, key, archiveLimits))
      world.lose()
      await world.withStore((store) => store.importDocument(document!, { arrival: 'now' }))
    },
    entry(2),
  ],
  recreated: [
    async (world) => {
      await world.visit(['old'], 'ben', memoryMedium())
      await world.serve((server) => server.call('backend', 'DELETE', 'docs/bill'))
      await world.serve((server) => server.call('backend', 'PUT', 'docs/bill', { type: 'doc', value: {} }))
      await recover(world)
    },
    entry(3),
  ],
  'repaired by a device': [(world) => repairWith(world, () => world.visit()), SNAPSHOT, entry(5)],
  'repaired with a loss, then recovered': [
    async (world) => {
      await repairWith(world, () => world.withStore((store) => acceptLoss(store, key, Date.now())))
      await world.visit()
    },
    SNAPSHOT,
    entry(5),
  ],
}

test('a device repairs a document after any history', async () => {
  const unrepaired: string[] = []
  // At once, because devices pause before they subscribe again.
  const repairs = Object.entries(histories).flatMap(([name, [make, ...records]]) =>
    records.map(async (record) => {
      const world = new World()
      await make(world)
      const note = await world.visit(['z'])
      world.damage(record)
      const repaired = await world.visit(['!']).catch(String)
      if (repaired !== `${note}!` || (await world.verify()).length > 0)
        unrepaired.push(`${name}, ${record}: ${repaired}`)
    }),
  )
  await Promise.all(repairs)
  expect(unrepaired).toEqual([])
})

test('verify tells a loss that a recovery may have made up for from a certain one', async () => {
  const world = new World()
  await recover(world)
  await world.visit(['d'])
  world.damage(entry(1))
  expect(await world.verify()).toMatchObject([{ lost: 'changes', mayBeComplete: true, value: { note: 'abcd' } }])
  world.damage(entry(4))
  expect(await world.verify()).toEqual([{ record: expect.anything(), lost: 'changes', value: { note: 'abc' } }])
})

test('a recovery does not make up for a change that its device never had', async () => {
  const world = new World()
  await world.visit(['a'])
  const restore = world.backUp()
  await world.visit(['b'])
  restore()
  await world.visit(['x'], 'ben', memoryMedium())
  await world.visit()
  world.damage(entry(2))
  expect(await world.verify()).toEqual([{ record: expect.anything(), lost: 'changes', value: { note: 'ab' } }])
})

test('changes that a repair has given up do not count as lost again', async () => {
  const world = new World()
  await repairWith(world, () => world.withStore((store) => acceptLoss(store, key, Date.now())))
  world.damage(SNAPSHOT)
  expect(await world.verify()).toMatchObject([{ lost: 'nothing', value: { note: 'a' } }])
})
