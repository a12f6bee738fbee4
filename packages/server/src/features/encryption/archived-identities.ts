/** Identities in exports and imports. Without them, nobody can open a tenant's encrypted documents. */
import type { Scope, StoreItem } from '@joinery/storage/archive'
import type { OnDamaged, Store } from '@joinery/sync'
import { unlessDamaged } from '../../documents/watched-store.ts'
import { settingKinds } from '../../values/setting-kinds.ts'
import { whileLocked } from './identities.ts'

const { prefix, tenantOf } = settingKinds.identities

/** Returns the tenant of a value if it is an identity in the scope. A single document has none. */
function tenantIn({ tenant, id }: Scope, name: string): string | undefined {
  const found = id === undefined && name.startsWith(prefix) ? tenantOf?.(name.slice(prefix.length), '') : undefined
  return found === (tenant ?? found) ? found : undefined
}

/** Adds the identities after the documents, so that they have every key that those use. */
export async function* withIdentities(
  documents: AsyncIterable<StoreItem>,
  store: Store,
  { scope, onDamaged }: { readonly scope: Scope; readonly onDamaged: OnDamaged | undefined },
): AsyncGenerator<StoreItem, void, undefined> {
  yield* documents
  if (scope.id !== undefined) return
  const values = await store.values(scope.tenant === undefined ? prefix : `${prefix}${scope.tenant}/`, onDamaged)
  for (const { name, value } of values) if (tenantIn(scope, name) !== undefined) yield { type: 'value', name, value }
}

/** The number of an archive's identities, by outcome. Those that the store has already are not counted. */
export interface ImportedIdentities {
  imported: number
  /** The person has another identity in the store, or fewer entries of it. */
  conflicting: number
  /** The tenant is in use, so the same name may belong to somebody else there. */
  withheld: number
}

/** Collects the identities of an archive. They never replace or extend one in the store. */
export class IdentityImport {
  readonly count: ImportedIdentities = { imported: 0, conflicting: 0, withheld: 0 }
  readonly #scope: Scope
  readonly #found: { readonly tenant: string; readonly name: string; readonly value: string }[] = []

  constructor(scope: Scope) {
    this.#scope = scope
  }

  note(name: string, value: string): void {
    const tenant = tenantIn(this.#scope, name)
    if (tenant !== undefined) this.#found.push({ tenant, name, value })
  }

  /** Must precede the documents, after which every tenant is in use. */
  async write(store: Store, into: 'empty-tenants' | 'all-tenants'): Promise<void> {
    for (const { tenant, name, value } of this.#found) {
      await whileLocked(store, name, async () => {
        const found = await unlessDamaged(store.value(name).then((text) => ({ text })))
        // A list that has grown begins with the archived one, up to its closing bracket.
        if (found?.text?.startsWith(value.slice(0, -1))) return
        if (found === undefined || found.text !== undefined) this.count.conflicting += 1
        else if (into === 'empty-tenants' && (await isInUse(store, tenant))) this.count.withheld += 1
        else {
          await store.setValue(name, value)
          this.count.imported += 1
        }
      })
    }
  }
}

async function isInUse(store: Store, tenant: string): Promise<boolean> {
  const page = await unlessDamaged(store.documents(tenant, { limit: 1, deleted: true }))
  return page?.items.length !== 0
}
