/** Finds all references to one person, device or key. Available to tenant owners and to that person. */
import { cursorAfter } from '@joinery/sync'
import type { KeyRecord } from '../../access/key-record.ts'
import type { ServiceParts } from '../../api/assemble.ts'
import { unlessUnloadable } from '../../documents/load-guard.ts'
import { ServerError } from '../../errors.ts'
import type { KeyRing } from '../../keys.ts'
import { requireNone } from '../../permissions/require.ts'
import type { TenantRule } from '../../permissions/tenant-rules.ts'
import { isPerson, ownNameOf } from '../../permissions/who.ts'
import type { Caller } from '../../types.ts'
import type { PersonAnswer, PersonDocument, PersonQuery } from './people.ts'
import { tracesOf } from './traces.ts'

export interface PersonSearchOptions extends ServiceParts {
  readonly keys: KeyRing | undefined
}

/** The limit on changes examined per request. A document's history is never split across requests. */
export const CHANGES_MAX = 100_000

export async function findPerson(
  options: PersonSearchOptions,
  caller: Caller,
  who: string,
  query: PersonQuery,
): Promise<PersonAnswer> {
  const { store, permissions, reader, hooks } = options
  requirePerson(who)
  const isAllowed = who === ownNameOf(caller) || permissions.administers(caller)
  requireNone(isAllowed ? undefined : 'looking up another user requires the tenant-wide owner role')
  const page = await reader.list(caller, query)
  const named = {
    who,
    rules: rulesNaming(options, caller.tenant, who),
    keys: keysNaming(options, caller.tenant, who),
    ...(query.cursor === undefined && (await hooks.personalData(caller.tenant, who))),
  }
  const documents: PersonDocument[] = []
  const oversized: string[] = []
  const answer = () => ({ ...named, documents, ...(oversized.length > 0 && { oversized }) })
  let changes = 0
  for (const { id, type } of page.documents) {
    const head = await store.head({ tenant: caller.tenant, id })
    if (head === undefined || head.deleted) continue
    const found = await unlessUnloadable(tracesOf(store, head, who), () => oversized.push(id))
    if (found === undefined) continue
    const { isInHistory: _, ...traces } = found
    const wrote = traces.wrote || (await hooks.keptVersions?.mentions(head.key, who)) === true
    const hasRole = traces.role !== 'none' || traces.suspendedRole !== undefined
    if (wrote || hasRole || traces.invitations > 0) documents.push({ id, type, ...traces, wrote })
    changes += head.version - head.compactedVersion
    if (changes > CHANGES_MAX) return { ...answer(), cursor: cursorAfter(id) }
  }
  return { ...answer(), ...(page.cursor !== undefined && { cursor: page.cursor }) }
}

export function requirePerson(who: string): void {
  if (isPerson(who)) return
  throw new ServerError(
    'ID_INVALID',
    `${JSON.stringify(who)} is not a person, device or key: expected user:ID, node:NAME or key:ID`,
  )
}

export function rulesNaming({ permissions }: PersonSearchOptions, tenant: string, who: string): readonly TenantRule[] {
  return (permissions.rules.of(tenant) ?? []).filter((rule) => rule.who === who)
}

/** Returns the keys that match `who` by name, id or node. A person's keys are named after the person. */
export function keysNaming(
  { keys }: PersonSearchOptions,
  tenant: string,
  who: string,
): readonly Omit<KeyRecord, 'tenant'>[] {
  const own = (keys?.list(tenant) ?? []).filter(({ id, name, node }) =>
    [name, `key:${id}`, node === undefined ? '' : `node:${node}`].includes(who),
  )
  return own.map(({ tenant: _, ...key }) => key)
}
