/** Stores each person's identity as one value in the store. */
import type { Principal, Store } from '@joinery/sync'
import { missedTurn } from '@joinery/sync/internal'
import { requireAdmitted } from '../../access/admission.ts'
import type { ServiceParts } from '../../api/assemble.ts'
import { ServerError } from '../../errors.ts'
import { requireNone } from '../../permissions/require.ts'
import { isDescribed, isWho } from '../../permissions/who.ts'
import { sha256 } from '../../sha256.ts'
import type { Caller } from '../../types.ts'
import { settingKinds } from '../../values/setting-kinds.ts'
import { identityBytesMax, identityEntryBytesMax, requireSize } from './limits.ts'
import type { Identities, IdentityAppend } from './types.ts'

const OUTDATED = { title: 'The identity has changed', advice: 'Read the identity again, and append at its length.' }

export class StoredIdentities implements Identities {
  readonly #parts: ServiceParts

  constructor(parts: ServiceParts) {
    this.#parts = parts
  }

  async read({ tenant }: Caller, who: string): Promise<readonly string[]> {
    requireUserOrNode(who)
    return this.entriesOf(tenant, who)
  }

  async append(caller: Caller, who: string, { at, entries }: IdentityAppend): Promise<number> {
    requireUserOrNode(who)
    requireNone(mayAppend(caller, who) ? undefined : `only ${who} can append to this identity`)
    for (const entry of entries) requireSize('an entry of an identity', entry, identityEntryBytesMax)
    await this.#update(caller.tenant, who, (before) => {
      requireAdmitted(caller)
      if (at !== before.length) {
        const detail = `the identity has length ${before.length}, not ${at}`
        throw new ServerError('PRECONDITION_FAILED', detail, { words: OUTDATED })
      }
      return [...before, ...entries]
    })
    return at + entries.length
  }

  entriesOf(tenant: string, who: string): Promise<readonly string[]> {
    return identityEntries(this.#parts.store, tenant, who)
  }

  erase(tenant: string, who: string): Promise<void> {
    return this.#update(tenant, who, () => [])
  }

  /** Replaces a list while holding this server's lock and, in a shared store, the lock of all servers. */
  #update(tenant: string, who: string, make: (before: readonly string[]) => readonly string[]): Promise<void> {
    const { store, mutex } = this.#parts
    const name = valueName(tenant, who)
    return mutex.run(name, () =>
      whileLocked(store, name, async () => {
        const entries = make(await this.entriesOf(tenant, who))
        const text = JSON.stringify(entries)
        requireSize('an identity', text, identityBytesMax)
        await store.setValue(name, entries.length === 0 ? undefined : text)
      }),
    )
  }
}

/** Keeps the other owners of a shared store from writing the identity with this value name. */
export async function whileLocked(store: Store, name: string, work: () => Promise<void>): Promise<void> {
  const endTurn = await store.turn?.({ tenant: '', id: name })
  if (endTurn === missedTurn) throw new ServerError('OVERLOADED', 'the identity could not be locked')
  await work().finally(endTurn)
}

/** Reads a person's identity from a store. The list of an unknown person is empty. */
export async function identityEntries(
  store: Pick<Store, 'value'>,
  tenant: string,
  who: string,
): Promise<readonly string[]> {
  return JSON.parse((await store.value(valueName(tenant, who))) ?? '[]') as string[]
}

/** The person's name is hashed, because value names appear in logs and damage reports. */
const valueName = (tenant: string, who: string): string =>
  `${settingKinds.identities.prefix}${tenant}/${sha256('hex', who)}`

function mayAppend(caller: Principal, who: string): boolean {
  return caller.subject === who || (!isDescribed(caller) && caller.documents === undefined)
}

function requireUserOrNode(who: string): void {
  if (isWho(who) && /^(user|node):/.test(who)) return
  throw new ServerError('ID_INVALID', `${JSON.stringify(who)} has no identity: expected user:ID or node:NAME`)
}
