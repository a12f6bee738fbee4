/** Detects restored list elements that may be missing edits. Confirming this requires replaying the log. */
import type { ChangeHeader, Doc, Head, Rga } from '@joinery/core'
import { listName, watchCopies } from '@joinery/core/internal'
import type { Forwarded } from '@joinery/core/internal/forward-edits'
import { revisionOf } from '../../documents/revision.ts'

export class CopyWatch {
  readonly #doc: Doc
  /** The document's heads just before the first restoration of a list element since `reset`. */
  #heads: readonly Head[] | undefined
  /** The lists in which an element superseded by a copy has been edited or assigned since `reset`. */
  readonly #lists = new Set<Rga>()
  /** The lists in which the last log replay found restored elements. Assignments in other lists need no replay. */
  #restored: { readonly lists: ReadonlySet<string>; readonly revision: string | undefined } | undefined
  #isWaiting = false
  /** False once the log is known to have no deletion of format 1. */
  #mayHaveFormat1 = true

  constructor(doc: Doc) {
    this.#doc = doc
    watchCopies(doc, {
      deletedInFormat1: () => {
        this.#mayHaveFormat1 = true
      },
      restored: () => {
        this.#heads ??= doc.heads()
        this.#restored = undefined
      },
      superseded: (list) => this.#lists.add(list),
    })
  }

  reset(): void {
    this.#heads = undefined
    if (this.#lists.size > 0) this.#lists.clear()
  }

  /** Whether a list element has been restored, or a superseded element changed, since `reset`. */
  get isAlerted(): boolean {
    return this.#mayHaveFormat1 && (this.#heads !== undefined || this.#lists.size > 0)
  }

  /** Silences the watch until a deletion of format 1 arrives. */
  noteNoFormat1(): void {
    this.#mayHaveFormat1 = false
  }

  /** Whether the log must be replayed to find missing edits. `headers` are those of the changes since `reset`. */
  needsReplay(headers: readonly (ChangeHeader | undefined)[]): boolean {
    if (this.#heads !== undefined && (this.#isWaiting || !followAll(headers, this.#heads))) return true
    const known = this.#restored?.revision === revisionOf(this.#doc) ? this.#restored?.lists : undefined
    return [...this.#lists].some((list) => known?.has(listName(list)) ?? true)
  }

  noteReplay({ restoredLists, isWaiting }: Forwarded): void {
    this.#isWaiting = isWaiting
    this.#restored = { lists: restoredLists, revision: revisionOf(this.#doc) }
  }
}

/** Whether all the changes are by one author and causally follow all of `heads`. */
function followAll(headers: readonly (ChangeHeader | undefined)[], heads: readonly Head[]): boolean {
  const [first] = headers
  if (first === undefined || headers.some((header) => header?.actor !== first.actor)) return false
  return heads.every(
    ({ actor, counter }) =>
      actor === first.actor || first.deps.some((dep) => dep.actor === actor && dep.counter >= counter),
  )
}
