/**
 * Damages stored bytes at random, one place at a time. Every read afterwards is right, or fails with a `StoreError`.
 */
import { isDeepStrictEqual } from 'node:util'
import type { DocumentHead, LogEntry, Store } from '@joinery/sync'
import { expect } from 'vitest'
import { type Dice, diceOf } from '../src/testing/random.ts'

const SOAK_FACTOR = process.env.JOINERY_SOAK === undefined ? 1 : 20
const SEED = Number(process.env.JOINERY_SEED ?? 1)

const TENANTS = ['north', 'south']
const IDS = ['plain', 'compacted', 'deleted', 'begun again']
const ALL = { after: 0, limit: 100 }

/** Writes every kind of record. */
export async function fill(store: Store): Promise<void> {
  for (const tenant of TENANTS) {
    for (const id of IDS) {
      const key = { tenant, id }
      const commit = (kind: 'begin' | 'append' | 'end', expectedVersion: number, incarnation = 'first life') => {
        const change = new TextEncoder().encode(`change ${expectedVersion + 1} of ${id}`)
        const entries = [{ change, attributes: '{"by":"ann"}' }]
        const attributes = kind === 'begin' && { attributes: '{"access":{"ann":"owner"}}' }
        return store.commit({ key, kind, expectedVersion, incarnation, entries, ...attributes })
      }
      for (let version = 0; version < 4; version += 1) await commit(version === 0 ? 'begin' : 'append', version)
      const snapshot = { version: 3, incarnation: 'first life', bytes: new Uint8Array(40).fill(7), attributes: 'tags' }
      if (id === 'compacted') await store.compact(key, snapshot, 2)
      if (id === 'deleted' || id === 'begun again') await commit('end', 4)
      if (id === 'begun again') await commit('begin', 5, 'second life')
    }
    const receipt = { tenant, scope: 'scope', key: 'request', requestHash: 'hash', answer: 'answer', expiresAtMs: 900 }
    await store.importReceipts([receipt])
    await store.setValue(`rules/${tenant}`, `the rules of ${tenant}`)
  }
}

/** The documents to which `advance` appends, which it compacts completely, and which it deletes. */
export const OUTDATED = [
  { tenant: 'north', id: 'plain' },
  { tenant: 'north', id: 'compacted' },
  { tenant: 'south', id: 'plain' },
] as const

/** Changes every kind of record that `fill` has written, and adds no name. */
export async function advance(store: Store): Promise<void> {
  const [appended, compacted, ended] = OUTDATED
  const incarnation = 'first life'
  const next = { expectedVersion: 4, incarnation, entries: [{ change: Uint8Array.of(5), attributes: '' }] }
  const snapshot = { incarnation, bytes: new Uint8Array(40).fill(8), attributes: 'tags' }
  await store.commit({ ...next, key: appended, kind: 'append', attributes: '{"access":{}}' })
  await store.commit({ ...next, key: compacted, kind: 'append' })
  await store.compact(compacted, { ...snapshot, version: 5 }, 5)
  await store.commit({ ...next, key: ended, kind: 'end' })
  const key = { tenant: 'south', id: 'compacted' }
  await store.commit({ ...next, key, kind: 'append', attributes: '{"access":{}}', entries: [] })
  await store.compact(key, { ...snapshot, version: 4 }, 4)
  const receipt = { tenant: 'north', scope: 'scope', key: 'request', requestHash: 'next', answer: 'second' }
  await store.importReceipts([{ ...receipt, expiresAtMs: 900 }])
  await store.setValue('rules/north', 'revoked')
}

export async function expectOutdatedHeadsRefused(store: Store): Promise<void> {
  for (const key of OUTDATED) await expect(store.head(key)).rejects.toMatchObject({ record: { type: 'head', ...key } })
  expect(await store.head({ tenant: 'south', id: 'begun again' })).toMatchObject({ version: 6 })
}

type Reads = ReadonlyMap<string, unknown>

/** Stands for a read that was refused. */
const REFUSED = Symbol('refused')

function refusal(error: unknown): typeof REFUSED {
  expect(error).toMatchObject({ name: 'StoreError', code: expect.stringMatching(/^STORE_(DAMAGED|FORMAT|IO)$/) })
  return REFUSED
}

async function readAll(store: Store): Promise<Reads> {
  const reads = new Map<string, unknown>()
  const read = async (name: string, call: Promise<unknown>) => reads.set(name, await call.catch(refusal))
  await read('values', store.values('rules/'))
  await read('all values', store.values(''))
  for (const tenant of TENANTS) {
    await read(`documents ${tenant}`, store.documents(tenant, { limit: 100, deleted: true }))
    await read(`living ${tenant}`, store.documents(tenant, { limit: 100 }))
    await read(`feed ${tenant}`, store.tenantLog(tenant, ALL))
    await read(`receipts ${tenant}`, store.receipts(tenant, { limit: 100 }))
    await read(`receipt ${tenant}`, store.receipt(tenant, 'scope', 'request'))
    await read(`value ${tenant}`, store.value(`rules/${tenant}`))
    for (const id of IDS) {
      const key = { tenant, id }
      await read(`head ${tenant} ${id}`, store.head(key))
      await read(`log ${tenant} ${id}`, store.log(key, ALL))
      await read(`snapshot ${tenant} ${id}`, store.snapshot(key))
      await read(`tombstone ${tenant} ${id}`, store.tombstone(key))
    }
  }
  return reads
}

/** Positions have gaps, so the feed cannot show that it lacks an entry. It must not have a wrong one. */
function isPartOfFeed(name: string, found: unknown, expected: unknown): boolean {
  if (!name.startsWith('feed ')) return false
  const isFound = (entry: unknown) => (found as unknown[]).some((each) => isDeepStrictEqual(each, entry))
  return isDeepStrictEqual((expected as unknown[]).filter(isFound), found)
}

/**
 * An outdated page of the log may have entries that were cut since. They are what `fill` wrote, so they are not wrong.
 */
function withoutCutEntries(name: string, found: unknown, expected: Reads): unknown {
  if (!/^(log|feed) /.test(name)) return found
  const isCut = ({ key, version, change }: LogEntry) =>
    version <= (expected.get(`head ${key.tenant} ${key.id}`) as DocumentHead).compactedVersion &&
    version <= 4 &&
    new TextDecoder().decode(change) === `change ${version} of ${key.id}`
  return (found as LogEntry[]).filter((entry) => !isCut(entry))
}

export interface DamageOptions {
  readonly rounds: number
  /** Opens the store that `fill` wrote, or a copy of it. */
  readonly intact: () => Promise<Store>
  /** Damages a copy of that store. Returns what it did, and a function that opens the copy. */
  readonly damage: (dice: Dice) => Promise<{ readonly what: string; readonly open: () => Promise<Store> }>
}

export async function expectDamageNoticed({ rounds, intact, damage }: DamageOptions): Promise<void> {
  const dice = diceOf(SEED)
  const harms = Array.from({ length: rounds * SOAK_FACTOR }, () => () => damage(dice))
  await expectAllNoticed(intact, harms, rounds / 4)
}

export async function expectAllNoticed(
  intact: DamageOptions['intact'],
  harms: readonly (() => ReturnType<DamageOptions['damage']>)[],
  noticedMin: number = harms.length / 4,
): Promise<void> {
  const store = await intact()
  const expected = await readAll(store)
  await store.close()
  expect([...expected.values()]).not.toContain(REFUSED)
  const wrong: string[] = []
  let noticed = 0
  for (const harm of harms) {
    const { what, open } = await harm()
    const damaged = await open().catch(refusal)
    if (damaged === REFUSED || damaged.identity.missingSteps !== undefined) {
      noticed += 1
      if (damaged !== REFUSED) await damaged.close()
      continue
    }
    const found = await readAll(damaged).finally(() => damaged.close())
    if ([...found.values()].includes(REFUSED)) noticed += 1
    for (const [name, value] of found) {
      const right = expected.get(name)
      if (value === REFUSED) continue
      const uncut = withoutCutEntries(name, value, expected)
      if (!isDeepStrictEqual(uncut, right) && !isPartOfFeed(name, uncut, right)) wrong.push(`${what}: ${name}`)
    }
  }
  expect(wrong, `seed ${SEED}`).toEqual([])
  expect(noticed, 'the damage hits what is read').toBeGreaterThan(noticedMin)
}

interface Pages {
  readonly present: Uint8Array
  readonly earlier?: Uint8Array | undefined
  readonly pageBytes: number
}

/** A file with each of its pages zeroed in turn, and with the earlier content of each page that has changed. */
export function pageHarms({ present, earlier, pageBytes }: Pages): { what: string; bytes: Uint8Array }[] {
  const harms = []
  for (let from = 0; from < present.length; from += pageBytes) {
    const zeroed = Uint8Array.from(present).fill(0, from, from + pageBytes)
    harms.push({ what: `page ${from / pageBytes} zeroed`, bytes: zeroed })
    if (earlier === undefined || from >= earlier.length) continue
    const outdated = Uint8Array.from(present)
    outdated.set(earlier.subarray(from, from + pageBytes), from)
    if (outdated.some((byte, at) => byte !== present[at]))
      harms.push({ what: `page ${from / pageBytes} outdated`, bytes: outdated })
  }
  return harms
}

export function pick<T>(dice: Dice, items: readonly T[]): T {
  return items[dice(items.length)]!
}

/** Changes one byte in place: a single bit, or several. */
export function changeByte(dice: Dice, bytes: Uint8Array, at: number = dice(bytes.length)): string {
  const mask = dice(2) === 0 ? 1 << dice(8) : 1 + dice(255)
  bytes[at]! ^= mask
  return `byte ${at} ^ ${mask}`
}
