/** Measures each document's size and last change, which stores do not track. Results are cached per version. */
import { type DocumentHead, type DocumentKey, type LogEntry, readContent, readLog, type Store } from '@joinery/sync'
import { authorOf } from '../documents/attributes.ts'
import { nameOf } from '../documents/document-name.ts'
import type { DocumentRow } from './answers.ts'
import { consoleLimits } from './limits.ts'

export type Measured = Pick<DocumentRow, 'bytes' | 'changed'>

interface Known extends Measured, Pick<DocumentHead, 'version' | 'incarnation' | 'snapshotVersion'> {}

/** The number of documents read concurrently. */
const AT_ONCE = 10

export class MeasuredDocuments {
  readonly #store: Store
  readonly #known = new Map<string, Known>()

  constructor(store: Store) {
    this.#store = store
  }

  /** Returns one result per document. Once the read budget is spent, the remaining results are stale or empty. */
  async of(documents: readonly { readonly key: DocumentKey; readonly version: number }[]): Promise<Measured[]> {
    const { measuredBytesMax } = consoleLimits
    const all: Measured[] = []
    let bytes = 0
    for (let i = 0; i < documents.length; i += AT_ONCE) {
      const isTooMuch = bytes > measuredBytesMax
      const some = documents.slice(i, i + AT_ONCE).map(async ({ key, version }): Promise<Measured> => {
        const known = this.#known.get(nameOf(key))
        if (known?.version === version) return known
        if (isTooMuch) return known ?? {}
        const read = await this.#measure(key, known)
        bytes += Math.abs((read?.bytes ?? 0) - (known?.bytes ?? 0))
        return read ?? {}
      })
      all.push(...(await Promise.all(some)))
    }
    return all
  }

  async #measure(key: DocumentKey, known: Known | undefined): Promise<Known | undefined> {
    const head = await this.#store.head(key)
    const read = head && ((known && (await this.#catchUp(head, known))) ?? (await this.#readWhole(head)))
    if (head === undefined || read === undefined) return undefined
    const { version, incarnation, snapshotVersion } = head
    const measured: Known = { ...read, version, incarnation, snapshotVersion }
    if (this.#known.size === consoleLimits.measuredDocumentsMax) this.#known.clear()
    this.#known.set(nameOf(key), measured)
    return measured
  }

  /** Updates a cached measurement from the newer changes. Returns undefined if the snapshot has been replaced. */
  async #catchUp(head: DocumentHead, known: Known): Promise<Measured | undefined> {
    const { incarnation, snapshotVersion, version } = head
    if (incarnation !== known.incarnation || snapshotVersion !== known.snapshotVersion) return undefined
    const log = await readLog(this.#store, head, { after: known.version, upTo: version })
    const last = log?.at(-1)
    return log && { ...known, bytes: sizeOf(log, known.bytes), ...(last !== undefined && { changed: changeOf(last) }) }
  }

  async #readWhole(head: DocumentHead): Promise<Measured | undefined> {
    const content = await readContent(this.#store, head)
    if (content === undefined) return undefined
    const { snapshot, log } = content
    const last = log.at(-1) ?? (await this.#store.log(head.key, { after: head.version - 1, limit: 1 }))[0]
    return { bytes: sizeOf(log, snapshot?.bytes.length), ...(last !== undefined && { changed: changeOf(last) }) }
  }
}

function sizeOf(log: readonly LogEntry[], before = 0): number {
  return log.reduce((sum, { change }) => sum + change.length, before)
}

function changeOf(entry: LogEntry): NonNullable<Measured['changed']> {
  const { author, node, time } = authorOf(entry)
  return { time, node, ...(author !== undefined && { who: author }) }
}
