/** List rows for documents with unsent edits, so that users see their own edits immediately. */

import { isSameJson } from '@joinery/core'
import { fieldsOfRoot, isUnwritten } from '@joinery/core/internal'
import type { ListQuery } from '@joinery/sync'
import type { ClientContext } from '../document/context.ts'
import type { Document, Documents } from '../document/documents.ts'
import { partsOfDocument } from '../document/parts.ts'
import type { Outbox } from '../outbox/outbox.ts'
import { deviceLists } from './device-lists.ts'
import { rootFieldOf, type Shown, shownDocument } from './shown-fields.ts'
import { merged, mergingFields, uneditedRow } from './stale-copy.ts'

export interface OwnRowsOptions {
  readonly context: Pick<ClientContext, 'scope'>
  readonly documents: Documents
  readonly outbox: Outbox
  readonly prefix: string
  readonly fields: ListQuery['fields']
  /** Called when a document's unsent edits change or are cleared. */
  readonly onChange: (id: string) => void
  /** Called with a document's new row once the server has stored its edits. */
  readonly onStored: (id: string, row: Shown) => void
  /** Called when an open document is up to date and has no unsent edits. */
  readonly onCurrent: (id: string, row: () => Shown) => void
}

interface Edited {
  readonly row: Shown
  /** The fields changed locally. The local values of other fields may be missing or stale. */
  readonly names: ReadonlySet<string>
  /** Whether the document has been live since it was edited, so that all its fields are up to date. */
  readonly isCurrent: boolean
  /** The fields whose edits must be merged with the server's row. Empty if `isCurrent`. */
  readonly merging: readonly string[]
  /** The row as it was before the unsent edits. Undefined if it was not needed or could not be reconstructed. */
  readonly unedited: Shown | undefined
  /** The storage scope of the user who made these edits. */
  readonly scope: string
}

export class OwnRows {
  readonly #options: OwnRowsOptions
  readonly #edited = new Map<string, Edited>()
  /** The names of the changed fields, per document handle. */
  readonly #changed = new WeakMap<Document, Set<string>>()

  constructor(options: OwnRowsOptions) {
    this.#options = options
    const { documents, outbox, fields, onStored } = options
    outbox.saved.add((id, root) => {
      if (this.#of(id) && writtenIn(root, fields).length > 0) onStored(id, shownDocument(fields, fieldsOfRoot(root)))
      this.#drop(id)
    })
    // Deferred, so that the last look at a closing handle comes first.
    outbox.settled.add((id) => queueMicrotask(() => documents.isOpen(id) || this.#drop(id)))
    documents.begun.add((document) => this.#watch(document))
    documents.ended.add((document, isWaiting) => {
      this.#look(document)
      // Stop showing edits that will never be sent because they were refused or never stored.
      if (!isWaiting) this.#drop(document.id)
    })
    documents.removed.add((id, isDeleted) => isDeleted || this.#drop(id))
    for (const document of documents.living) this.#watch(document)
  }

  /**
   * Returns a document's row with its unsent edits applied, or undefined if it has none.
   * @param sent its row in a live list.
   * @param known its cached row.
   */
  apply(id: string, sent: Shown | undefined, known: Shown | undefined): Shown | undefined {
    const edited = this.#of(id)
    if (edited === undefined) return undefined
    const { row, names, isCurrent, merging, unedited } = edited
    const base = sent ?? (isCurrent ? row : (known ?? row))
    const values = Object.keys(this.#options.fields).map((name) => {
      if (base === row || !names.has(name)) return [name, base[name]]
      return [name, merging.includes(name) ? merged(base[name], unedited?.[name], row[name]) : row[name]]
    })
    return Object.fromEntries(values.filter(([, value]) => value !== undefined))
  }

  ids(): Iterable<string> {
    return this.#edited.keys()
  }

  #of(id: string): Edited | undefined {
    const edited = this.#edited.get(id)
    return edited?.scope === this.#options.context.scope ? edited : undefined
  }

  #drop(id: string): void {
    if (this.#edited.delete(id)) this.#options.onChange(id)
  }

  #watch(document: Document): void {
    if (!document.id.startsWith(this.#options.prefix) || deviceLists.get(this.#options.documents)?.hides(document.id))
      return
    const changed = new Set<string>()
    this.#changed.set(document, changed)
    let isDue = false
    const look = (): void => {
      if (isDue) return
      isDue = true
      // Defer, to batch changes and to let the document update its pending count first.
      void Promise.resolve().then(() => {
        isDue = false
        if (this.#options.documents.living.has(document)) this.#look(document)
      })
    }
    document.subscribe(({ patches }) => {
      for (const { path } of patches) changed.add(`${path[0]}`)
      look()
    })
    document.onStatus(look)
    look()
  }

  #look(document: Document): void {
    const { id, status, root, isReady } = document
    const changed = this.#changed.get(document)
    // Skip a document that has not loaded yet, because it would appear empty.
    if (changed === undefined || !isReady) return
    const { context, fields, onChange, onStored, onCurrent } = this.#options
    const before = this.#of(id)
    if (partsOfDocument(document.facade).replica.refusal?.code === 'deleted') {
      this.#drop(id)
      return
    }
    if (status.pending === 0) {
      const isStored = before !== undefined && status.storedAtMs !== undefined && status.refused === 0
      if (isStored && writtenIn(root, fields).length > 0) onStored(id, shownDocument(fields, fieldsOfRoot(root)))
      else if (status.connection === 'live') onCurrent(id, () => shownDocument(fields, fieldsOfRoot(root)))
      this.#drop(id)
      return
    }
    const row = shownDocument(fields, fieldsOfRoot(root))
    const isCurrent = before?.isCurrent === true || status.connection === 'live'
    const merging = isCurrent ? [] : mergingFields(document, fields)
    // Edits made before this handle was watched produced no patches, so their fields are unknown.
    const isUnwatched = before === undefined && changed.size === 0
    const isNeeded = before === undefined && !isCurrent && (isUnwatched || merging.length > 0)
    const unedited = isNeeded ? uneditedRow(document, fields) : before?.unedited
    const differs = (name: string): boolean =>
      unedited === undefined || !isSameJson(unedited[name] ?? null, row[name] ?? null)
    const earlier = isUnwatched ? writtenIn(root, fields).filter(differs) : (before?.names ?? [])
    const names = new Set([...earlier, ...Object.keys(fields).filter((name) => changed.has(rootFieldOf(name, root)))])
    this.#edited.set(id, { row, names, isCurrent, merging, unedited, scope: context.scope })
    onChange(id)
  }
}

function writtenIn(root: Document['root'], fields: ListQuery['fields']): string[] {
  const find = fieldsOfRoot(root)
  return Object.keys(fields).filter((name) => {
    const field = find(rootFieldOf(name, root))
    return field !== undefined && !isUnwritten(field)
  })
}
