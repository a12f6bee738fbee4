/** Adds repairs to a commit whose changes edited a rich text concurrently with an HTTP request. */
import { type ActorId, type ChangeHeader, Doc, isSnapshot, type Struct } from '@joinery/core'
import { deferRepairs } from '@joinery/core/internal'
import type { LogEntry } from '@joinery/sync'
import { isOfServer } from '../../documents/attributes.ts'
import type { ServiceContext } from '../../documents/context.ts'
import { labelOf } from '../../documents/document-name.ts'
import type { Repairs } from '../../documents/inbox.ts'
import type { ExistingDocument, LoadedDocument } from '../../documents/loaded-document.ts'
import type { Outcome } from '../../documents/outcome.ts'
import type { PastStates } from '../../documents/past-states.ts'
import { isServerActor } from '../../documents/recovery.ts'
import { withRepairs } from '../../documents/repair-entries.ts'
import { applyOwnChange } from '../../documents/revision.ts'
import { partsOf } from '../parts.ts'
import { copyActor } from '../since/copy-actor.ts'
import { tailBefore } from './log-tail.ts'
import { applyLate } from './repair.ts'
import { RichTextWatch } from './watch.ts'

/** The maximum number of repairs per commit. Each loads an earlier document version while other writes wait. */
const RUNS_MAX = 16

export interface LateChangesOptions extends Pick<ServiceContext, 'store' | 'nowMs' | 'onWarning'> {
  readonly pasts: PastStates
}

/** A sequence of changes that one author made without receiving anyone else's changes in between. */
interface Run {
  readonly header: ChangeHeader
  readonly start: number
  end: number
  readonly texts: Set<Struct>
}

const hasRequest = (entries: readonly LogEntry[]): boolean => entries.some(isOfServer)

export class LateChanges implements Repairs {
  readonly #options: LateChangesOptions

  constructor(options: LateChangesOptions) {
    this.#options = options
  }

  /** Runs `admit`, then repairs any rich text structure that the changes broke. The caller holds the lock. */
  admit<A>(loaded: LoadedDocument | undefined, admit: () => Outcome<A>): Outcome<A> | Promise<Outcome<A>> {
    if (loaded?.doc === undefined || !loaded.arrivals.hasServerChanges) return admit()
    const watch = new RichTextWatch(loaded.doc)
    const admitted = watch.during(admit)
    if (!watch.sawEdits) return admitted
    const outcome = Object.assign({}, admitted, { needsRepairAfter: hasRequest })
    const runs = runsOf(outcome.headers ?? [], watch)
    if (runs.length === 0 || outcome.entries.some(({ change }) => isSnapshot(change))) return outcome
    return this.#repaired({ ...loaded, doc: loaded.doc }, outcome, runs)
  }

  async #repaired<A>(loaded: ExistingDocument, outcome: Outcome<A>, runs: readonly Run[]): Promise<Outcome<A>> {
    const changes = outcome.entries.map(({ change }) => change)
    const repairs = await this.#repairs(loaded, changes, runs)
    for (const repair of repairs) applyOwnChange(loaded.doc, repair)
    return withRepairs(outcome, repairs, this.#options.nowMs())
  }

  /** Computes the repair changes by replaying the commit on a copy of the document, one `Run` of changes at a time. */
  async #repairs(
    { head, doc, arrivals }: ExistingDocument,
    changes: readonly Uint8Array[],
    runs: readonly Run[],
  ): Promise<Uint8Array[]> {
    const { store, pasts, onWarning } = this.#options
    const repairs: Uint8Array[] = []
    const isServer = (actor: ActorId): boolean => isServerActor(actor, arrivals)
    let copy: Doc | undefined
    for (const { header, start, end, texts } of runs.slice(0, RUNS_MAX)) {
      const { version, entries } = await tailBefore(store, head, changes.slice(0, start), header)
      const isLate = repairs.length > 0 || entries.some(({ actor, isSeen }) => !isSeen && isServer(actor))
      const past = isLate ? (await pasts.at(head, version))?.doc : undefined
      if (past === undefined) continue
      try {
        const parts = partsOf(past)
        const seen = Doc.load([...parts, ...entries.flatMap(({ change, isSeen }) => (isSeen ? [change] : []))], {
          actor: past.actor,
        })
        copy ??= deferRepairs(
          Doc.load([...parts, ...entries.map(({ change }) => change)], { actor: copyActor(doc, doc) }),
        )
        for (const change of changes.slice(0, start)) copy.apply(change)
        const repair = applyLate(copy, { seen, changes: changes.slice(start, end), texts: [...texts], isServer })
        if (repair !== undefined) repairs.push(repair)
      } catch (error) {
        // Only warn if the repair fails: the changes are still valid, and refusing them would lose their author's work.
        onWarning?.(`rich text in ${labelOf(head.key)} could not be repaired after a late-arriving change`, error)
      }
    }
    return repairs
  }
}

/** Groups each author's consecutive changes, and returns the groups that rearranged rich text blocks. */
function runsOf(headers: readonly (ChangeHeader | undefined)[], watch: RichTextWatch): Run[] {
  const runs: Run[] = []
  for (const [index, header] of headers.entries()) {
    if (header === undefined) continue
    if (runs.at(-1)?.header.actor !== header.actor || header.deps.length > 0) {
      runs.push({ header, start: index, end: index, texts: new Set() })
    }
    const run = runs.at(-1) as Run
    run.end = index + 1
    for (const text of watch.textsOf(header)) run.texts.add(text)
  }
  return runs.filter(({ texts }) => texts.size > 0)
}
