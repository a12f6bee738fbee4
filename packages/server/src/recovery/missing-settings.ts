/**
 * Detects rules, keys and sign-outs whose whole row is missing. Each has a witness: a value that is written after the
 * setting and removed before it, and so proves that the setting must exist.
 *
 * Earlier releases write no witnesses. They never remove rules or keys, and remove a sign-out only after it expires.
 * Settings written by those releases or by the CLI get a witness when a server reads them.
 */
import { structureOf } from '@joinery/storage/internal'
import { DamagedRecordError, type OnDamaged, ownValuePrefix, type Store } from '@joinery/sync'
import { overriding, unlessDamaged } from '../documents/watched-store.ts'
import { hasExpired, kindOf } from '../values/setting-kinds.ts'
import type { HostValue } from './renamed-settings.ts'

const WITNESS = `${ownValuePrefix}witness/`
/** The maximum clock skew between servers. */
const SKEW_MS = 300_000

/** False for an in-memory store. */
const canLoseRows = (store: Store): boolean => store.watch !== undefined || structureOf(store) !== undefined

const isGuarded = (name: string): boolean => kindOf(name)?.isGuarded === true

/** Returns the value stored as proof that a setting exists. If the setting expires, this is its own value. */
const witnessOf = ({ name, value }: HostValue): string => (kindOf(name)?.expiresAtMs ? value : 'present')

const mustExist = (setting: HostValue, nowMs: number): boolean => !hasExpired(setting, nowMs + SKEW_MS)

/** Returns the witnesses (proofs that a setting exists) by setting name. Skips damaged ones; they get rewritten. */
async function readWitnesses(store: Store, prefix: string): Promise<HostValue[]> {
  if (prefix !== '' && !isGuarded(prefix)) return []
  const found = await store.values(WITNESS + prefix, () => {})
  return found.map(({ name, value }) => ({ name: name.slice(WITNESS.length), value }))
}

const missing = (id: string) => new DamagedRecordError({ type: 'value', id })

/** Wraps a store to report missing settings as damaged. Witnesses are read first, as they are written last. */
export function withMissingSettings(store: Store, nowMs: () => number): Store {
  if (!canLoseRows(store)) return store
  return overriding(store, {
    async value(name) {
      const witness = isGuarded(name) ? await unlessDamaged(store.value(WITNESS + name)) : undefined
      const value = await store.value(name)
      if (value === undefined && witness !== undefined && mustExist({ name, value: witness }, nowMs()))
        throw missing(name)
      return value
    },
    async values(prefix, onDamaged = fail) {
      const witnesses = await readWitnesses(store, prefix)
      const present = new Set<string>()
      const values = await store.values(prefix, (error) => {
        present.add(error.record.id)
        onDamaged(error)
      })
      for (const { name } of values) present.add(name)
      for (const each of witnesses)
        if (!present.has(each.name) && mustExist(each, nowMs())) onDamaged(missing(each.name))
      return values
    },
    async setValue(name, value) {
      if (!isGuarded(name)) return store.setValue(name, value)
      if (value === undefined) await store.setValue(WITNESS + name, undefined)
      await store.setValue(name, value)
      if (value !== undefined) await store.setValue(WITNESS + name, witnessOf({ name, value }))
    },
  })
}

const fail: OnDamaged = (error) => {
  throw error
}

/** Writes missing witnesses for the intact settings under a prefix, and removes those of expired sign-outs. */
export async function updateWitnesses(
  store: Store,
  { prefix, settings }: { readonly prefix: string; readonly settings: readonly HostValue[] },
  nowMs: number,
): Promise<void> {
  if (!canLoseRows(store) || !isGuarded(prefix)) return
  const witnesses = await readWitnesses(store, prefix)
  const known = new Map(witnesses.map(({ name, value }) => [name, value]))
  const expired = witnesses.filter((each) => !mustExist(each, nowMs))
  await Promise.all(expired.map(({ name }) => store.setValue(WITNESS + name, undefined)))
  const lacking = settings.filter((each) => mustExist(each, nowMs) && known.get(each.name) !== witnessOf(each))
  await Promise.all(lacking.map((each) => store.setValue(WITNESS + each.name, witnessOf(each))))
}
