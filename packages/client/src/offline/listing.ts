/** Lists the server's documents with their revisions, and records what has changed since the last listing. */
import { ClientError } from '@joinery/http-client/common'
import { send } from '@joinery/http-client/internal/send'
import type { ClientContext } from '../document/context.ts'
import { withCredentials } from '../requests/with-credentials.ts'
import type { Catalog, Entry, Revision } from './catalog.ts'
import { type Listed, LiveRevisions } from './revisions.ts'
import { increment } from './score.ts'
import { collectionOf, type Settings } from './settings.ts'

const PAGE_SIZE = 1_000
/** How long the size of an evicted copy is still assumed after its document has changed. */
const SIZE_MS_MAX = 86_400_000

interface Page {
  readonly documents: readonly Listed[]
  readonly cursor?: string
}

export interface Listing {
  readonly atMs: number
  readonly revisions: Map<string, Revision & Pick<Listed, 'changedAtMs'>>
  /** Documents whose type is not that of their collection. */
  readonly otherTypes: Map<string, Revision>
  /** Why the listing is incomplete. */
  error?: Error
}

const problemOf = (error: unknown): ClientError['problem'] => (error instanceof ClientError ? error.problem : undefined)

/** Whether the server or a proxy has refused a request. An outage must not make clients fetch every copy. */
function isRefusal(error: unknown): boolean {
  if (!(error instanceof ClientError)) return false
  const { code, problem, message } = error
  // Only the message has the status of a proxy's response.
  if (code === 'CLIENT_BAD_ANSWER') return /status 40[0-5]$/.test(message)
  return problem?.status === 403 || problem?.code === 'LIMIT_EXCEEDED'
}

/** Keeps a live list open for each collection. */
export class Listings {
  readonly #settings: Settings
  readonly #onChange: () => void
  #lists: readonly LiveRevisions[] = []

  constructor(settings: Settings, onChange: () => void) {
    this.#settings = settings
    this.#onChange = onChange
  }

  /** @param isRequested whether the listing must include the very last commits, which a live list sends in batches. */
  async read(context: ClientContext, catalog: Catalog, isRequested: boolean): Promise<Listing> {
    const before = this.#lists
    if (before.length > 0 && !isRequested) {
      const listing = await listDocuments(context, this.#settings, before)
      // Another tab may have recorded a later listing, which must not be mistaken for a restore.
      if (before !== this.#lists || !isBehind(listing, catalog)) return listing
    }
    const collections = context.session.online ? this.#settings.collections : []
    this.#lists = collections.map(({ prefix }) => new LiveRevisions(context, prefix, this.#onChange))
    // Closing them last lets the server keep its index.
    for (const list of before) list.close()
    return listDocuments(context, this.#settings, this.#lists)
  }

  close(): void {
    for (const list of this.#lists) list.close()
    this.#lists = []
  }
}

/** Uses HTTP where a live list is missing or refused. If that is refused too, the listing is partial. */
async function listDocuments(
  context: ClientContext,
  settings: Settings,
  lists: readonly LiveRevisions[],
): Promise<Listing> {
  const listing: Listing = { atMs: context.host.nowMs(), revisions: new Map(), otherTypes: new Map() }
  const { listedDocumentsMax, fetchTimeoutMs } = settings.limits
  for (const [i, collection] of settings.collections.entries()) {
    let count = 0
    try {
      for await (const { id, type, ...revision } of (await lists[i]?.read(fetchTimeoutMs)) ??
        documentsOf(context, collection.prefix)) {
        count += 1
        if (count > listedDocumentsMax) {
          const message = `more than ${listedDocumentsMax} documents start with "${collection.prefix}"`
          listing.error ??= new ClientError('CLIENT_ARGUMENT', `${message}: use a longer prefix`)
          break
        }
        const revisions = type === (collection.type ?? 'doc') ? listing.revisions : listing.otherTypes
        if (collectionOf(settings, id) === collection) revisions.set(id, revision)
      }
    } catch (error) {
      if (!isRefusal(error)) throw error
      listing.error ??= error as Error
    }
  }
  return listing
}

async function* documentsOf(context: ClientContext, prefix: string): AsyncGenerator<Listed> {
  let limit = `&limit=${PAGE_SIZE}`
  const read = async (after = ''): Promise<Page> => {
    const path = `/docs?prefix=${encodeURIComponent(prefix)}${limit}${after}`
    return (await withCredentials(context, (options) => send({ method: 'GET', path }, options))) as unknown as Page
  }
  let page = await read().catch((error: unknown) => {
    if (problemOf(error)?.status !== 400) throw error
    // The server may be configured for smaller pages.
    limit = ''
    return read()
  })
  yield* page.documents
  while (page.cursor !== undefined) {
    page = await read(`&cursor=${encodeURIComponent(page.cursor)}`)
    yield* page.documents
  }
}

export function isSameRevision(a: Revision | undefined, b: Revision | undefined): boolean {
  return a !== undefined && a.storeId === b?.storeId && a.incarnation === b.incarnation && a.version === b.version
}

/** A document that did not fit may have shrunk. Fetching it after every change would waste traffic. */
function expireSize(entry: Entry, listed: Revision | undefined, atMs: number): void {
  if (entry.copy || entry.bytes === undefined) entry.resizedAtMs = undefined
  else if (!isSameRevision(listed, entry.listed)) entry.resizedAtMs ??= atMs
  if (entry.resizedAtMs === undefined) return
  const isExpired = atMs - entry.resizedAtMs >= SIZE_MS_MAX || listed?.incarnation !== entry.listed?.incarnation
  if (isExpired) Object.assign(entry, { bytes: undefined, resizedAtMs: undefined })
}

function isBehind({ revisions, otherTypes }: Listing, { entries }: Catalog): boolean {
  return [...revisions, ...otherTypes].some(([id, { version }]) => version < (entries.get(id)?.listed?.version ?? 0))
}

export function applyListing(catalog: Catalog, listing: Listing): void {
  const { entries, summary } = catalog
  const { atMs, revisions, otherTypes } = listing
  const seenAtMs = summary.listedAtMs === undefined ? undefined : atMs
  // Versions only grow. A lower one reveals a restore, even if the store has kept its id.
  const isRestored = isBehind(listing, catalog)
  for (const id of new Set([...entries.keys(), ...revisions.keys()])) {
    const [entry, listed] = [catalog.entry(id), revisions.get(id)]
    const changedAtMs = listed?.changedAtMs ?? seenAtMs
    if (listed && changedAtMs !== undefined && listed.version !== entry.listed?.version) {
      entry.changed = increment(entry.changed, changedAtMs)
      if (!entry.listed && seenAtMs !== undefined) entry.appearedAtMs ??= changedAtMs
    }
    if (entry.copy && (isRestored || !isSameRevision(listed, entry.listed))) {
      entry.asOfMs = catalog.asOfMs(entry)
      entry.copy = 'stale'
      if (isRestored) entry.isUnconfirmed = true
    }
    expireSize(entry, listed, atMs)
    entry.listed = listed && { storeId: listed.storeId, incarnation: listed.incarnation, version: listed.version }
    entry.otherType = otherTypes.get(id)
  }
  summary.listedAtMs = atMs
}
