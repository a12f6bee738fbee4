/**
 * Prevents an import from exposing saved versions and files under the outdated grants of an older document copy. If the
 * older copy is in the archive, it is imported without grants. If it is in the store, the versions and files are
 * skipped instead, because running servers would not notice grants being removed without a commit.
 */
import { isDeepStrictEqual } from 'node:util'
import type { DocumentHead, DocumentKey, LogEntry, Store, StoredDocument } from '@joinery/sync'
import { documentAttributes, grantsOf, listingOf, writeDocumentAttributes } from '../documents/attributes.ts'
import { unlessDamaged } from '../documents/watched-store.ts'
import { originOf } from '../features/history/origin.ts'
import { Slots, slotsOf } from '../features/history/slots.ts'
import { keptClosed } from '../migrations/open-documents.ts'
import { hasLostGrants, markLostGrants } from './lost-grants.ts'
import { CLOSED } from './repair.ts'
import { lacksUnnamed } from './unnamed-documents.ts'

/** Why grants are dropped: newer versions or files may exist (`remains`), or unknown ids were lost (`unnamed`). */
type Reason = 'remains' | 'unnamed'

/** How to import a document: as is, without grants (a `Reason`), or without its versions and files (`withheld`). */
type Verdict = 'unchanged' | Reason | 'withheld'

interface ClosedDocument {
  readonly key: DocumentKey
  readonly reason: Reason
}

const nameOf = ({ tenant, id }: DocumentKey): string => JSON.stringify([tenant, id])
const timeOf = (entry: LogEntry | undefined): number | undefined => entry && originOf(entry).atMs

export class ImportGuard {
  readonly #store: Store
  readonly #verdicts = new Map<string, Verdict>()
  readonly #withheld = new Map<string, DocumentKey>()
  readonly #closed: ClosedDocument[] = []

  constructor(store: Store) {
    this.#store = store
  }

  /** The documents whose grants `prepare` has removed. */
  get closed(): readonly ClosedDocument[] {
    return this.#closed
  }

  /** The documents for which a saved version or an attached file was skipped. */
  get withheld(): readonly DocumentKey[] {
    return [...this.#withheld.values()]
  }

  /** Compares an archived document with the store. Call it for each document before anything is written. */
  async examine(copy: StoredDocument, present: DocumentHead | undefined): Promise<void> {
    let verdict: Verdict = 'unchanged'
    if (present === undefined && !copy.head.deleted) verdict = await this.#verdictOfMissing(copy)
    if (present !== undefined && (await this.#hasOutdatedGrants(present, copy))) verdict = 'withheld'
    this.#verdicts.set(nameOf(copy.head.key), verdict)
  }

  /**
   * Marks the grants as lost for each document that is in neither the archive nor the store. Call this before writing
   * its saved versions and files, because a server may use the store during an import or after an interrupted one.
   */
  markLeftOut(keys: readonly DocumentKey[]): Promise<void> {
    const leftOut = keys.filter((key) => !this.#verdicts.has(nameOf(key)))
    return markLostGrants(this.#store, leftOut)
  }

  /** Returns the document to store. Possibly outdated grants are dropped, so reopening access cannot restore them. */
  prepare(copy: StoredDocument): StoredDocument {
    const { head } = copy
    const reason = this.#verdicts.get(nameOf(head.key))
    if (reason !== 'remains' && reason !== 'unnamed') return { ...copy, head: keptClosed(head) }
    this.#closed.push({ key: head.key, reason })
    const closed = { ...documentAttributes(head), access: CLOSED, suspended: CLOSED, invitations: undefined }
    return { ...copy, head: { ...head, attributes: writeDocumentAttributes(closed, listingOf(head)) } }
  }

  /** Whether the import must skip a document's saved versions and files. */
  async withholds(key: DocumentKey): Promise<boolean> {
    const verdict = this.#verdicts.get(nameOf(key)) ?? (await this.#verdictWithoutCopy(key))
    if (verdict === 'withheld') this.#withheld.set(nameOf(key), key)
    return verdict === 'withheld'
  }

  /** Handles a document missing from the archive. A stored copy is safe only if its grants are marked as lost. */
  async #verdictWithoutCopy(key: DocumentKey): Promise<Verdict> {
    const isPresent = (await this.#store.head(key))?.deleted === false
    return isPresent && !(await hasLostGrants(this.#store, key)) ? 'withheld' : 'unchanged'
  }

  async #verdictOfMissing(copy: StoredDocument): Promise<Verdict> {
    if (await this.#hasLaterRemains(copy)) return 'remains'
    return (await lacksUnnamed(this.#store, copy.head.key.tenant)) ? 'unnamed' : 'unchanged'
  }

  /** Whether the store has data newer than the copy. Older saved versions may be from an interrupted import. */
  async #hasLaterRemains({ head, log }: StoredDocument): Promise<boolean> {
    if (await hasLostGrants(this.#store, head.key)) return true
    const shelf = await new Slots({ store: this.#store, nowMs: Date.now }).read(head.key)
    const isLater = ({ version, atMs }: { readonly version: number; readonly atMs: number }) =>
      version > head.version || atMs > (timeOf(log.at(-1)) ?? atMs)
    return shelf.damage.length > 0 || slotsOf(shelf, head).some(({ kept }) => isLater(kept))
  }

  /** Whether the stored document is older than the archived copy and has different grants. */
  async #hasOutdatedGrants(present: DocumentHead, { head, log }: StoredDocument): Promise<boolean> {
    if (present.deleted || present.incarnation !== head.incarnation) return false
    // Node and catalog stores use another attribute format, so look for grants before parsing.
    const hasGrants = [present, head].some(({ attributes }) => attributes.includes('"access":{'))
    if (!hasGrants || isDeepStrictEqual(grantsOf(present), grantsOf(head))) return false
    const last = await unlessDamaged(this.#store.log(present.key, { after: present.version - 1, limit: 1 }))
    const [storedMs, archivedMs] = [timeOf(last?.[0]), timeOf(log.at(-1))]
    return storedMs === undefined || archivedMs === undefined || storedMs === archivedMs
      ? present.version < head.version
      : storedMs < archivedMs
  }
}
