/** Documents with edits that the server has not stored, as lists show them: people see their own edits at once. */
import type { Container } from '@joinery/core'
import { isUnwritten } from '@joinery/core/internal'
import type { ListQuery } from '@joinery/sync'
import type { ClientContext } from '../context.ts'
import type { Document, Documents } from '../documents.ts'
import { type Shown, shownDocument } from './shown-fields.ts'
import { merged, mergingFields, uneditedRow } from './stale-copy.ts'

export interface OwnRowsOptions {
  readonly context: Pick<ClientContext, 'scope'>
  readonly documents: Documents
  readonly prefix: string
  readonly fields: ListQuery['fields']
  /** A document has other unsent edits, or none any more. */
  readonly onChange: (id: string) => void
  /** The server has stored the edits of a document, which has this row now. */
  readonly onStored: (id: string, row: Shown) => void
  /** An open document is up to date, and has no unsent edits. */
  readonly onCurrent: (id: string, row: () => Shown) => void
}

interface Edited {
  readonly row: Shown
  /** The fields that have changed here. The device may never have loaded the others, or long ago. */
  readonly names: ReadonlySet<string>
  /** Whether the document has been live since, so that all its fields are up to date. */
  readonly isCurrent: boolean
  /** The fields whose edits merge with what the copy may lack. None if it is current. */
  readonly merging: readonly string[]
  /** The row of the copy without these edits, if that was needed and could be read. */
  readonly unedited: Shown | undefined
  /** Whose edits these are. */
  readonly scope: string
}

export class OwnRows {
  readonly #options: OwnRowsOptions
  readonly #edited = new Map<string, Edited>()
  /** The fields that have changed in each handle. */
  readonly #changed = new WeakMap<Document, Set<string>>()

  constructor(options: OwnRowsOptions) {
    this.#options = options
    const { documents } = options
    documents.begun.add((document) => this.#watch(document))
    documents.ended.add((document, isWaiting) => {
      this.#look(document)
      // Nothing will send edits that were refused, or that no storage has kept.
      if (!isWaiting) this.#drop(document.id)
    })
    documents.removed.add((id, isDeleted) => isDeleted || this.#drop(id))
    for (const document of documents.living) this.#watch(document)
  }

  /**
   * A document with its unsent edits.
   * @param sent its row in a live list.
   * @param known the row that a list on this device has shown last.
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
    if (!document.id.startsWith(this.#options.prefix)) return
    const changed = new Set<string>()
    this.#changed.set(document, changed)
    let isDue = false
    const look = (): void => {
      if (isDue) return
      isDue = true
      // Several changes at once are looked at together, and the document counts them first.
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
    // Until it is loaded, a document reads as empty.
    if (changed === undefined || !isReady) return
    const { context, fields, onChange, onStored, onCurrent } = this.#options
    const before = this.#of(id)
    if (status.pending === 0) {
      const isStored = before !== undefined && status.storedAtMs !== undefined && status.refused === 0
      if (isStored && writtenIn(root, fields).length > 0) onStored(id, shownDocument(fields, root))
      else if (status.connection === 'live') onCurrent(id, () => shownDocument(fields, root))
      this.#drop(id)
      return
    }
    const row = shownDocument(fields, root)
    const isCurrent = before?.isCurrent === true || status.connection === 'live'
    const merging = isCurrent ? [] : mergingFields(document, fields)
    // No patch tells which fields were changed by edits from before this handle was watched.
    const isUnwatched = before === undefined && changed.size === 0
    const isNeeded = before === undefined && !isCurrent && (isUnwatched || merging.length > 0)
    const unedited = isNeeded ? uneditedRow(document, fields) : before?.unedited
    const differs = (name: string): boolean => unedited === undefined || unedited[name] !== row[name]
    const earlier = isUnwatched ? writtenIn(root, fields).filter(differs) : (before?.names ?? [])
    const names = new Set([...earlier, ...changed])
    this.#edited.set(id, { row, names, isCurrent, merging, unedited, scope: context.scope })
    onChange(id)
  }
}

function writtenIn(root: Document['root'], fields: ListQuery['fields']): string[] {
  return Object.keys(fields).filter((name) => !isUnwritten(root[name] as Container))
}
