/**
 * Replaces damaged settings with values that deny access. Servers use the replacement in memory and leave the record
 * unchanged; `joinery verify --repair` stores it.
 */
import { randomUUID } from 'node:crypto'
import { DamagedRecordError, type OnDamaged, ownValuePrefix, type Store, unfinishedValue } from '@joinery/sync'
import { pages } from '@joinery/sync/internal'
import { overriding } from '../documents/watched-store.ts'
import { lostRules } from '../permissions/rule-book.ts'
import { announceChange } from '../values/announce.ts'
import { kindOf, markers, type Settings, settingKinds } from '../values/setting-kinds.ts'
import { replaceLostSettings } from './left-out.ts'
import { updateWitnesses, withMissingSettings } from './missing-settings.ts'
import { type HostValue, RenamedSettings } from './renamed-settings.ts'

/** The replacement for values that are only checked for existence or change. Its content is arbitrary. */
const PRESENT = 'damaged'

/** Returns the values that take the place of lost ones. */
async function replacementsOf(
  store: Store,
  lost: readonly string[],
  intact: Settings,
  nowMs: number,
): Promise<Settings> {
  const values = new Map(intact)
  for (const name of lost) if (markers.includes(name) || name === unfinishedValue) values.set(name, PRESENT)
  const unreplaced = lost.filter((name) => !values.has(name) && !name.startsWith(ownValuePrefix))
  if (unreplaced.length > 0) {
    const damage = { records: unreplaced.map((id) => ({ type: 'value', id }) as const) }
    replaceLostSettings(values, { damage, tenants: await tenantsOf(store), nowMs })
  }
  return new Map([...values].filter(([name, value]) => intact.get(name) !== value))
}

async function tenantsOf(store: Store): Promise<ReadonlySet<string>> {
  const tenants = new Set<string>()
  for await (const page of pages({ limit: 1_000 }, (next) => store.tenants(next))) {
    for (const tenant of page.items) tenants.add(tenant)
  }
  return tenants
}

async function readValues(store: Store, prefix: string) {
  const errors: DamagedRecordError[] = []
  const found = await store.values(prefix, (error) => void errors.push(error))
  return { errors, intact: new Map(found.map(({ name, value }) => [name, value])) }
}

const namesOf = (errors: readonly DamagedRecordError[]): string[] => errors.map(({ record }) => record.id)

/** A store that returns replacements for damaged and missing values, and reports each of them once. */
export function withReplacedSettings(
  stored: Store,
  nowMs: () => number,
  onDamaged: OnDamaged,
  onWarning?: (message: string, cause: unknown) => void,
): Store {
  const store = withMissingSettings(stored, nowMs)
  const reported = new Set<string>()
  /** When damage was last detected. Any lost sign-out predates this time. */
  let noticedMs = 0
  const replace = async (errors: readonly DamagedRecordError[], intact: Settings): Promise<Settings> => {
    for (const error of errors.filter(({ record }) => !reported.has(record.id))) {
      reported.add(error.record.id)
      noticedMs = nowMs()
      onDamaged(error)
    }
    const replacements = await replacementsOf(store, namesOf(errors), intact, noticedMs)
    for (const name of replacements.keys()) if (kindOf(name) === settingKinds.rules) replacements.set(name, lostRules)
    return replacements
  }
  const renamed = new RenamedSettings()
  /** The replacements computed by the last full scan. */
  let standIns: Settings = new Map()
  const search = async (): Promise<Settings> => {
    const { errors, intact } = await readValues(store, '')
    standIns = await replace(errors, intact)
    renamed.searched(namesOf(errors))
    return new Map([...intact, ...standIns])
  }
  return overriding(store, {
    value: (name) =>
      store.value(name).then(
        (value) => value ?? (kindOf(name) === settingKinds.rules ? standIns.get(name) : undefined),
        async (error: unknown) => {
          if (!(error instanceof DamagedRecordError)) throw error
          return (await replace([error], new Map())).get(name)
        },
      ),
    async values(prefix) {
      const { errors, intact } = await readValues(store, prefix)
      await updateWitnesses(store, { prefix, settings: under(prefix, intact) }, nowMs()).catch((cause: unknown) =>
        onWarning?.('could not write the witness record of a setting, so its loss might go undetected', cause),
      )
      // Only shared stores need the scan: an embedded store verifies value names when it is opened.
      if (store.watch && renamed.needsSearch(prefix, under(prefix, intact), nowMs()))
        return under(prefix, await search())
      return under(prefix, new Map([...intact, ...(await replace(errors, intact))]))
    },
  })
}

function under(prefix: string, values: Settings): HostValue[] {
  return [...values].filter(([name]) => name.startsWith(prefix)).map(([name, value]) => ({ name, value }))
}

/** Stores the replacements of all damaged values. Returns the names that are still damaged. */
export async function repairSettings(store: Store, nowMs: number): Promise<ReadonlySet<string>> {
  const { errors, intact } = await readValues(store, '')
  const replacements = await replacementsOf(store, namesOf(errors), intact, nowMs)
  // Write the replacements before deleting anything, so that an interrupted repair grants no access.
  for (const [name, value] of replacements) await store.setValue(name, value)
  for (const name of namesOf(errors)) if (!replacements.has(name)) await store.setValue(name, undefined)
  for (const name of markers) if (intact.has(name) || replacements.has(name)) await store.setValue(name, randomUUID())
  await announceChange(store)
  return new Set(namesOf((await readValues(store, '')).errors))
}
