/** Reads the record of users of format 1, which names only the first and the last person. */
import type { Store } from '@joinery/sync'
import { scopeOf, scopePrefix } from '../../local/record-listing.ts'
import { noUsers, type Users } from '../users.ts'

export interface UsersFormat1 {
  readonly format?: undefined
  readonly first?: string
  readonly last?: string
}

/** Everybody's data stay where they are. The documents show who else has used the storage. */
export async function migrateUsers(store: Store, tenant: string, { first, last }: UsersFormat1): Promise<Users> {
  const users = { ...noUsers(), first, last }
  const scopes = (await store.values(scopePrefix(tenant))).map(({ name }) => scopeOf(name))
  for (const person of [first, last, ...scopes.map((scope) => scope.slice(tenant.length + 1))])
    if (person !== undefined) users.names[person] = person
  return users
}
