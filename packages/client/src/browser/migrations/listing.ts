/** Groups by document what earlier releases have stored in values and in `localStorage`. */
import type { StoreListing, StoreReader } from '@joinery/storage/internal/indexeddb-reader'

type Items = StoreListing['values']
/** The prefixes of values and keys, without `client/` and `joinery-`. */
type Kind = 'doc' | 'parked' | 'left' | 'edits' | 'updates' | 'page-edits' | 'page-updates'

/** Everything but the log, and enough to tell whether that has changed. */
export interface EarlierDocument extends Readonly<Record<Kind, string[]>> {
  readonly storeId: string
  readonly scope: string
  readonly id: string
  /** The version of each generation that exists. */
  readonly versions: Record<string, number>
}

export interface EarlierContent {
  readonly listing: StoreListing
  /** What `localStorage` has for the database. */
  readonly items: Items
}

export async function contentOf(reader: StoreReader | undefined, keys: readonly string[]): Promise<EarlierContent> {
  // An edit moves from `localStorage` to the log, so in this order it is found in at least one of them.
  const items = keys.map((name) => ({ name, value: localStorage.getItem(name) ?? '' }))
  return { items, listing: (await reader?.list()) ?? { storeId: '', values: [], documents: [] } }
}

export function documentsIn({ listing, items }: EarlierContent): Iterable<EarlierDocument> {
  const { storeId, values, documents } = listing
  const found = new Map<string, EarlierDocument>()
  for (const { name, value } of [...values, ...items]) {
    const [, kind, key] =
      /^(?:client\/|joinery-)(doc|parked|left|(?:page-)?(?:edits|updates))(?::.*?)?\/(\["(?:\\.|[^"\\])*","(?:\\.|[^"\\])*"\])/s.exec(
        name,
      ) ?? []
    if (!key) continue
    const [scope, id] = JSON.parse(key) as [string, string]
    const document = found.get(key) ?? {
      storeId,
      scope,
      id,
      versions: {},
      doc: [],
      parked: [],
      left: [],
      edits: [],
      updates: [],
      'page-edits': [],
      'page-updates': [],
    }
    found.set(key, document)
    document[kind as Kind].push(value)
  }
  for (const { key, version } of documents) {
    const [generation = '', ...id] = key.id.split('/')
    const document = found.get(JSON.stringify([key.tenant, id.join('/')]))
    if (document) document.versions[generation] = version
  }
  return found.values()
}
