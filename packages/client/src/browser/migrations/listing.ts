/** Groups by document what earlier releases have stored in values and in `localStorage`. */
import type { StoreListing } from '@joinery/storage/internal/indexeddb-reader'

type Items = StoreListing['values']

/** Everything but the log, and enough to tell whether that has changed. */
export interface EarlierDocument extends Readonly<Record<'doc' | 'parked' | 'edits' | 'updates', string[]>> {
  readonly storeId: string
  readonly scope: string
  readonly id: string
  /** The version of each generation that exists. */
  readonly versions: Record<string, number>
}

/** Returns the values of keys in `localStorage`. */
export const itemsOf = (keys: readonly string[]): Items =>
  keys.map((name) => ({ name, value: localStorage.getItem(name) ?? '' }))

export function documentsIn({ storeId, values, documents }: StoreListing, items: Items): Iterable<EarlierDocument> {
  const found = new Map<string, EarlierDocument>()
  for (const { name, value } of [...values, ...items]) {
    const [, kind, key] =
      /^(?:client\/|joinery-(?:page-)?)(doc|parked|edits|updates)(?::.*?)?\/(\["(?:\\.|[^"\\])*","(?:\\.|[^"\\])*"\])/s.exec(
        name,
      ) ?? []
    if (!key) continue
    const [scope, id] = JSON.parse(key) as [string, string]
    const document = found.get(key) ?? { storeId, scope, id, versions: {}, doc: [], parked: [], edits: [], updates: [] }
    found.set(key, document)
    document[kind as 'doc'].push(value)
  }
  for (const { key, version } of documents) {
    const [generation = '', ...id] = key.id.split('/')
    const document = found.get(JSON.stringify([key.tenant, id.join('/')]))
    if (document) document.versions[generation] = version
  }
  return found.values()
}
