/** Repeats the edits of a list element that was deleted in format 1 in its copy, by adding a repair to the commit. */
import { Doc, isSnapshot } from '@joinery/core'
import { inTurns } from '@joinery/core/internal'
import { forwardEdits, isEditOfFormat1 } from '@joinery/core/internal/forward-edits'
import { type DocumentHead, type LogEntry, type NewEntry, readLog, type Store } from '@joinery/sync'
import { documentAttributes } from '../../documents/attributes.ts'
import { labelOf } from '../../documents/document-name.ts'
import type { Repairs } from '../../documents/inbox.ts'
import type { ExistingDocument, LoadedDocument } from '../../documents/loaded-document.ts'
import type { Outcome } from '../../documents/outcome.ts'
import { isRepair, withRepairs } from '../../documents/repair-entries.ts'
import { yieldToEventLoop } from '../../documents/yield-to-event-loop.ts'
import { CopyWatch } from './copy-watch.ts'

/** The maximum number of attempts to read the log, since a compaction may replace the snapshot during a read. */
const READS_MAX = 3

export interface ForwardedEditsOptions {
  readonly store: Pick<Store, 'log' | 'snapshot'>
  readonly nowMs: () => number
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
}

interface StoredLog {
  readonly parts: readonly Uint8Array[]
  readonly entries: readonly LogEntry[]
}

export class ForwardedEdits implements Repairs {
  readonly #inner: Repairs
  readonly #options: ForwardedEditsOptions
  readonly #watches = new WeakMap<Doc, CopyWatch>()

  /** @param inner the repairs to apply before these. */
  constructor(inner: Repairs, options: ForwardedEditsOptions) {
    this.#inner = inner
    this.#options = options
  }

  admit<A>(loaded: LoadedDocument | undefined, admit: () => Outcome<A>): Outcome<A> | Promise<Outcome<A>> {
    if (loaded?.doc === undefined) return this.#inner.admit(loaded, admit)
    const { doc, head } = loaded
    if (!this.#watches.has(doc)) this.#watches.set(doc, new CopyWatch(doc))
    const watch = this.#watches.get(doc) as CopyWatch
    watch.reset()
    const review = (admitted: Outcome<A>): Outcome<A> | Promise<Outcome<A>> => {
      const needsRepairAfter = (missed: readonly LogEntry[]) =>
        watch.isAlerted || admitted.needsRepairAfter?.(missed) === true
      const outcome = Object.assign({}, admitted, { needsRepairAfter })
      const { entries, headers = [] } = outcome
      if (!watch.isAlerted || entries.length === 0 || entries.some(hasSnapshot)) return outcome
      return watch.needsReplay(headers) ? this.#repaired({ doc, head }, outcome, watch) : outcome
    }
    const admitted = this.#inner.admit(loaded, admit)
    return admitted instanceof Promise ? admitted.then(review) : review(admitted)
  }

  async #repaired<A>(
    { doc, head }: Pick<ExistingDocument, 'doc' | 'head'>,
    outcome: Outcome<A>,
    watch: CopyWatch,
  ): Promise<Outcome<A>> {
    const { store, nowMs, onWarning } = this.#options
    // Only warn if the repair fails: the changes are still valid, and refusing them would lose their author's work.
    const onError = (error: unknown): void =>
      onWarning?.(`edits to a deleted record in ${labelOf(head.key)} could not be replayed on its restored copy`, error)
    const repairs: Uint8Array[] = []
    try {
      const stored = await storedLog(store, head, doc)
      const entries = [...stored.entries, ...outcome.entries]
      if (!entries.some(({ change }) => isEditOfFormat1(change))) {
        watch.noteNoFormat1()
        return outcome
      }
      const work = forwardEdits(doc, {
        parts: stored.parts,
        changes: entries.map(({ change }) => change),
        firstNew: stored.entries.length,
        isForwarded: (index) => isRepair(entries[index] as NewEntry),

        onChange: (change) => repairs.push(change),
        onError,
      })
      watch.noteReplay(await inTurns(work, nowMs, yieldToEventLoop))
    } catch (error) {
      onError(error)
    }
    return withRepairs(outcome, repairs, nowMs())
  }
}

const hasSnapshot = ({ change }: Pick<NewEntry, 'change'>): boolean => isSnapshot(change)

/** Reads a document's stored data, split at its last snapshot. That snapshot may itself be a log entry. */
async function storedLog(
  store: ForwardedEditsOptions['store'],
  head: DocumentHead,
  { actor }: Doc,
): Promise<StoredLog> {
  const { key, incarnation, version } = head
  for (let reads = 0; reads < READS_MAX; reads += 1) {
    const found = await store.snapshot(key)
    const snapshot = found?.incarnation === incarnation ? found : undefined
    const entries = await readLog(store, head, {
      after: snapshot?.version ?? documentAttributes(head).base,
      upTo: version,
    })
    if (entries === undefined) continue
    const start = entries.findLastIndex(hasSnapshot) + 1
    const first = snapshot?.bytes ?? new Doc({ actor, incarnation }).snapshot()
    return { parts: [first, ...entries.slice(0, start).map(({ change }) => change)], entries: entries.slice(start) }
  }
  throw new Error('cannot rebuild the document: log entries after its snapshot are missing')
}
