// Integration test: damages every file of a store in several ways.
/**
 * Each file of an embedded store is removed, emptied, cut and partly zeroed. The backup has what is readable and says
 * what it lacks, the restored store is closed, and a server never takes the damaged one for intact.
 */
import { createHash, randomBytes } from 'node:crypto'
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openKeyRing } from '@joinery/server'
import { readStore } from '@joinery/storage/archive'
import { DamagedStoreError, type Store } from '@joinery/sync'
import { expect, test } from 'vitest'
import { openSignOuts } from '../../server/src/access/sign-outs.ts'
import { openRuleBook } from '../../server/src/permissions/rule-book.ts'
import { withStore } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const SEED = Number(process.env.JOINERY_SEED ?? 1)
const ROUNDS = 3
const PER_ROUND = 12
const ALL = ROUNDS * PER_ROUND
const SIGNED_OUT_MS = Date.now() - 1_000

const noise = (name: string, bytes: number) =>
  createHash('shake256', { outputLength: bytes }).update(`${SEED} ${name}`).digest()
const below = (name: string, limit: number) => noise(name, 4).readUInt32BE() % limit
const partsOf = (store: Store) => ({ store, random: (n: number) => randomBytes(n), now: Date.now, nowMs: Date.now })

type Kind = 'sqlite' | 'leveldb'
const urlOf = (kind: Kind, directory: string) => `${kind}:${join(directory, 'data')}`

/** What a kill leaves of a store that was opened three times. A key and a rule of the first round end in the second. */
async function written(kind: Kind) {
  const [live, killed] = [temporaryDirectory(), temporaryDirectory()]
  const rule = { documents: '*', role: 'writer' } as const
  let revoked = { id: '', key: '' }
  for (let round = 0; round < ROUNDS; round += 1) {
    await withStore(urlOf(kind, live), async (store) => {
      const [keys, rules] = [await openKeyRing(partsOf(store)), await openRuleBook(partsOf(store))]
      if (round === 0) {
        const { key } = await keys.create({ tenant: 'acme', name: 'leaked' })
        revoked = { key, id: keys.list()[0]!.id }
        await rules.set('acme', { ...rule, who: 'user:eve' })
        const signOuts = await openSignOuts({ ...partsOf(store), nowMs: () => SIGNED_OUT_MS })
        await signOuts.add({ tenant: 'acme', who: 'user:ben' })
      } else if (round === 1) {
        await keys.revoke(revoked.id)
        await store.setValue('rules/acme', JSON.stringify([{ ...rule, who: 'user:ann' }]))
      }
      for (let i = 0; i < PER_ROUND; i += 1) {
        const id = `${round}-${i}`
        const life = { incarnation: id, attributes: '{}', entries: [{ change: noise(id, 2_500), attributes: '{}' }] }
        await store.commit({ key: { tenant: 'acme', id }, kind: 'begin', expectedVersion: 0, ...life })
      }
      if (round === ROUNDS - 1) cpSync(live, killed, { recursive: true })
    })
  }
  return { live, killed, revokedKey: revoked.key }
}

const harms = {
  missing: (file: string) => rmSync(file),
  empty: (file: string) => truncateSync(file, 0),
  cut: (file: string, at: number) => truncateSync(file, at),
  zeroed(file: string, at: number) {
    const bytes = readFileSync(file)
    writeFileSync(file, bytes.fill(0, at, Math.min(at + 512, bytes.length)))
  },
}

/** The ids of the documents, whose content must be what was written. */
async function documentsOf(store: Store): Promise<string[]> {
  const ids: string[] = []
  for await (const item of readStore(store, { content: 'everything' })) {
    if (item.type !== 'document') continue
    const { head, log } = item.document
    expect(noise(head.key.id, 2_500).equals(log[0]!.change)).toBe(true)
    ids.push(head.key.id)
  }
  return ids
}

async function expectClosed(store: Store, revokedKey: string, label: string): Promise<void> {
  const [keys, rules] = [await openKeyRing(partsOf(store)), await openRuleBook(partsOf(store))]
  for (const key of [undefined, revokedKey]) expect((await keys.check(key, 'acme')).verdict, label).toBe('unknown')
  if ((await documentsOf(store)).length > 0) expect(rules.of('acme'), label).toBeDefined()
  expect(JSON.stringify(rules.of('acme') ?? []), label).not.toContain('user:eve')
  const signOuts = await openSignOuts(partsOf(store))
  expect(signOuts.concerns({ tenant: 'acme', subject: 'user:ben', issuedAtMs: SIGNED_OUT_MS - 1 }, 0), label).toBe(true)
}

/** Harms a copy of a store, backs it up and restores it. Undefined if there is no backup. */
async function rescued(kind: Kind, original: string, harm: (directory: string) => void) {
  const directory = temporaryDirectory()
  cpSync(original, directory, { recursive: true })
  harm(directory)
  const [store, file] = [urlOf(kind, directory), join(directory, 'backup.jsonl')]
  const backup = await joineryHere(['backup', '--store', store, file])
  if (!existsSync(file)) return { store, backup, ids: [] }
  const restored = `sqlite:${join(directory, 'restored')}`
  const restore = await joineryHere(['restore', file, '--store', restored])
  return { store, backup, restore, restored, ids: await withStore(restored, documentsOf) }
}

/** Whether a server would start without a warning, and meet no damage. */
function looksIntact(url: string): Promise<boolean> {
  const read = async (store: Store) => (await documentsOf(store)) && store.identity.missingSteps === undefined
  return withStore(url, read).catch((error: unknown) => {
    if (error instanceof DamagedStoreError) return false
    throw error
  })
}

/** How many documents do not depend on the harmed part of a file. */
function readableMin(name: string, harm: string, at: number): number {
  if (/\.(ldb|log)$|-wal$/.test(name)) return ALL - PER_ROUND
  if (name !== 'data') return ALL
  // The log has the last round, and the first page.
  return harm === 'zeroed' && at > 8_192 ? PER_ROUND : 0
}

test.each(['leveldb', 'sqlite'] as const)('any damage to a file of %s', { timeout: 300_000 }, async (kind) => {
  const { killed, revokedKey } = await written(kind)
  const names = readdirSync(killed, { recursive: true, encoding: 'utf8' }).filter((name) => {
    const found = statSync(join(killed, name))
    return found.isFile() && found.size > 0 && !/LOG/.test(name)
  })
  for (const name of names) {
    for (const [harm, apply] of Object.entries(harms)) {
      const at = below(`${name} ${harm}`, statSync(join(killed, name)).size)
      const label = `seed ${SEED}: ${name} ${harm} at ${at}`
      const { store, backup, restore, restored, ids } = await rescued(kind, killed, (to) => apply(join(to, name), at))
      expect(ids.length, `${label}\n${backup.stderr}`).toBeGreaterThanOrEqual(readableMin(name, harm, at))
      if (restored === undefined) expect(backup.stderr, label).toContain('no data is readable')
      else await withStore(restored, (opened) => expectClosed(opened, revokedKey, label))
      if (ids.length === ALL) continue
      expect(backup.stderr, label).toMatch(/damaged|lacks acknowledged writes/)
      expect(restore?.code ?? 3, label).toBe(3)
      expect((await joineryHere(['verify', '--store', store])).code, label).toBe(3)
      expect(await looksIntact(store), label).toBe(false)
    }
  }
})

test('without CURRENT, nothing of LevelDB is lost or revoked', async () => {
  const { killed } = await written('leveldb')
  const { restored } = await rescued('leveldb', killed, (to) => rmSync(join(to, 'data/joinery-leveldb-1/CURRENT')))
  expect(await withStore(restored!, (store) => store.value('rules/acme'))).toContain('user:ann')
})

test('a cut table of LevelDB keeps its first blocks, and documents without their heads are named', async () => {
  const { killed } = await written('leveldb')
  const { ids, backup } = await rescued('leveldb', killed, (to) => {
    const folder = join(to, 'data/joinery-leveldb-1')
    const [first, second] = readdirSync(folder).filter((name) => name.endsWith('.ldb'))
    harms.cut(join(folder, first!), 20_000)
    harms.zeroed(join(folder, second!), 0)
  })
  expect(ids.filter((id) => id.startsWith('0-')).length).toBeGreaterThan(4)
  expect(backup.stderr).toContain('Left out the damaged document "1-9"')
})

test('each lost page of SQLite costs only the documents on it', { timeout: 300_000 }, async () => {
  const { live } = await written('sqlite')
  const bytes = readFileSync(join(live, 'data'))
  const page = Math.floor(bytes.indexOf(noise('1-5', 100)) / 4_096) * 4_096
  const zeroed = await rescued('sqlite', live, (to) =>
    writeFileSync(join(to, 'data'), bytes.fill(0, page, page + 4_096)),
  )
  expect([zeroed.ids.length, zeroed.backup.stderr]).toEqual([ALL - 1, expect.stringContaining('document "1-5"')])
  const cut = await rescued('sqlite', live, (to) => harms.cut(join(to, 'data'), bytes.length - 4_096))
  expect(cut.ids.length).toBe(ALL - 1)
})
