/** Imports the values that are not part of a document. */
import type { StoreListing } from '@joinery/storage/internal/indexeddb-reader'
import { CLOCK_NAME, NO_CONTACT, userName } from '../../local/records.ts'
import type { StoreInPage } from '../anchor.ts'
import { hashOf, type Ledger } from './ledger.ts'

const USERS_PREFIX = 'client/user/'
/** Without the epoch, no imported actor is reused. `sent` has versions of the earlier logs. */
const COPIED = /^client\/(?!epoch$|(doc|left|parked|node|sent|user)\/)/
const SCOPED = /^(client\/(?:undo|list|shared|offline|row|signatures)\/\[?)("(?:\\.|[^"\\])*")/

type Users = { readonly first?: string; readonly last?: string; readonly names?: Readonly<Record<string, string>> }

/** Maps a user's scope in the earlier database to that in the new one. Each gives the bare tenant to its first user. */
type ScopeMap = (scope: string) => string

export async function importUsers(
  { store, bus }: StoreInPage,
  { storeId, values }: StoreListing,
  ledger: Ledger,
): Promise<ScopeMap> {
  const usersIn = (all: typeof values) =>
    new Map(
      all
        .filter(({ name }) => name.startsWith(USERS_PREFIX))
        .map(({ name, value }) => [name, JSON.parse(value) as Users]),
    )
  const release = await bus?.hold('users')
  try {
    const [earlier, current] = [usersIn(values), usersIn(await store.values(USERS_PREFIX))]
    for (const [name, users] of earlier) {
      if (ledger.get(name) === hashOf(users)) continue
      const { first = users.first, names, ...rest } = current.get(name) ?? {}
      const people = Object.fromEntries(Object.values(users).map((person) => [person, person]))
      current.set(name, {
        ...rest,
        ...users,
        ...(first !== undefined && { first }),
        ...(names && { names: { ...people, ...names } }),
      })
      await store.setValue(name, JSON.stringify(current.get(name)))
      ledger.set(name, hashOf(users))
    }
    return (scope) => {
      const [tenant = ''] = scope.split('\n')
      const { first, last = null, names } = current.get(userName(tenant)) ?? {}
      // A tab that has never connected works for the device's last user, or for its first if there is none yet.
      const assumed = () => JSON.parse(ledger.once([userName(tenant), storeId], JSON.stringify(last))) ?? first
      const person =
        scope === tenant ? (earlier.get(userName(tenant))?.first ?? assumed()) : scope.slice(tenant.length + 1)
      const name = names?.[person] ?? person
      return name === first ? tenant : `${tenant}\n${name}`
    }
  } finally {
    release?.()
  }
}

/** Copies each value once. The new store's own values stay, because they describe its copies of the documents. */
export async function importValues(
  { store }: StoreInPage,
  { values }: StoreListing,
  ledger: Ledger,
  scopeOf: ScopeMap,
): Promise<void> {
  for (const { name: earlier, value } of values) {
    const name = earlier.replace(SCOPED, (_, prefix, scope) => prefix + JSON.stringify(scopeOf(JSON.parse(scope))))
    if (!COPIED.test(name) || (name !== CLOCK_NAME && ledger.get(name) !== undefined)) continue
    const current = await store.value(name)
    if (current === undefined || current === NO_CONTACT) await store.setValue(name, value)
    ledger.set(name)
  }
}
