/**
 * Keeps an import from putting kept versions and files under the grants of an older copy of their document. If the
 * archive has that copy, it arrives closed. If the store has it, they are withheld: running servers would not notice
 * that a document was closed without a change.
 */
import { isDeepStrictEqual } from 'node:util'
import type { DocumentHead, DocumentKey, LogEntry, Store, StoredDocument } from '@joinery/sync'
import { documentAttributes, grantsOf, listingOf, writeDocumentAttributes } from '../documents/attributes.ts'
import { originOf } from '../features/history/origin.ts'
import { Slots, slotsOf } from '../features/history/slots.ts'
import { hasLostGrants, markLostGrants } from './lost-grants.ts'
import { CLOSED } from './repair.ts'
import { lacksUnnamed } from './unnamed-documents.ts'
import { unlessDamaged } from './watched-store.ts'

/** `remains`: the store may have later versions or files. `unnamed`: it may have lost the document with its name. */
type Reason = 'remains' | 'unnamed'

/** With a `Reason`, the archive has the older copy. `withheld`: the store has it. */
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

  /** The documents that `prepare` has closed. */
  get closed(): readonly ClosedDocument[] {
    return this.#closed
  }

  /** The documents of which something was withheld. */
  get withheld(): readonly DocumentKey[] {
    return [...this.#withheld.values()]
  }

  /** Call it for each document of the archive, before anything is written. */
  async examine(copy: StoredDocument, present: DocumentHead | undefined): Promise<void> {
    let verdict: Verdict = 'unchanged'
    if (present === undefined && !copy.head.deleted) verdict = await this.#verdictOfMissing(copy)
    if (present !== undefined && (await this.#hasOutdatedGrants(present, copy))) verdict = 'withheld'
    this.#verdicts.set(nameOf(copy.head.key), verdict)
  }

  /**
   * Marks those of some documents that neither the archive nor the store has. Call it before their kept versions and
   * files are written: the store may be served during an import, or after an interrupted one.
   */
  markLeftOut(keys: readonly DocumentKey[]): Promise<void> {
    const leftOut = keys.filter((key) => !this.#verdicts.has(nameOf(key)))
    return markLostGrants(this.#store, leftOut)
  }

  /** The document as it is to be stored. A closed one keeps no grants, so that reopening it brings none back. */
  prepare(copy: StoredDocument): StoredDocument {
    const { head } = copy
    const reason = this.#verdicts.get(nameOf(head.key))
    if (reason !== 'remains' && reason !== 'unnamed') return copy
    this.#closed.push({ key: head.key, reason })
    const closed = { ...documentAttributes(head), access: CLOSED, suspended: CLOSED, invitations: undefined }
    return { ...copy, head: { ...head, attributes: writeDocumentAttributes(closed, listingOf(head)) } }
  }

  /** Whether a kept version or file of a document has to stay out of the store. */
  async withholds(key: DocumentKey): Promise<boolean> {
    const verdict = this.#verdicts.get(nameOf(key)) ?? (await this.#verdictWithoutCopy(key))
    if (verdict === 'withheld') this.#withheld.set(nameOf(key), key)
    return verdict === 'withheld'
  }

  /** The archive has lost the grants. A marked document was closed when it came back, and a missing one will be. */
  async #verdictWithoutCopy(key: DocumentKey): Promise<Verdict> {
    const isPresent = (await this.#store.head(key))?.deleted === false
    return isPresent && !(await hasLostGrants(this.#store, key)) ? 'withheld' : 'unchanged'
  }

  async #verdictOfMissing(copy: StoredDocument): Promise<Verdict> {
    if (await this.#hasLaterRemains(copy)) return 'remains'
    return (await lacksUnnamed(this.#store, copy.head.key.tenant)) ? 'unnamed' : 'unchanged'
  }

  /** Kept versions that are not later than the copy may be its own, from an interrupted import. */
  async #hasLaterRemains({ head, log }: StoredDocument): Promise<boolean> {
    if (await hasLostGrants(this.#store, head.key)) return true
    const shelf = await new Slots({ store: this.#store, nowMs: Date.now }).read(head.key)
    const isLater = ({ version, atMs }: { readonly version: number; readonly atMs: number }) =>
      version > head.version || atMs > (timeOf(log.at(-1)) ?? atMs)
    return shelf.damage.length > 0 || slotsOf(shelf, head).some(({ kept }) => isLater(kept))
  }

  /** Whether the store's document is older than the copy, and has other grants. */
  async #hasOutdatedGrants(present: DocumentHead, { head, log }: StoredDocument): Promise<boolean> {
    if (present.deleted || present.incarnation !== head.incarnation) return false
    // Stores of nodes and catalogs have attributes of their own.
    const hasGrants = [present, head].some(({ attributes }) => attributes.includes('"access":{'))
    if (!hasGrants || isDeepStrictEqual(grantsOf(present), grantsOf(head))) return false
    const last = await unlessDamaged(this.#store.log(present.key, { after: present.version - 1, limit: 1 }))
    const [storedMs, archivedMs] = [timeOf(last?.[0]), timeOf(log.at(-1))]
    return storedMs === undefined || archivedMs === undefined || storedMs === archivedMs
      ? present.version < head.version
      : storedMs < archivedMs
  }
}
