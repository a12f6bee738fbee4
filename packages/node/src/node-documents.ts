/** Maps document names to their current incarnations, and notifies listeners of changes. */
import { type Actor, Doc } from '@joinery/core'
import { isCommonKey } from '@joinery/sync/placement'
import type { ActorChoice, IncarnationKey, IncarnationWrite, NodeEngine } from '@joinery/sync/replication'
import { CurrentIncarnations, checkDocumentName } from './current-incarnations.ts'
import { NodeError } from './errors.ts'
import type { NodeActor } from './node-actor.ts'
import type { DocumentNews } from './types.ts'
import { type DocumentListener, WatchedDocuments } from './watched-documents.ts'

export class NodeDocuments {
  readonly incarnations: CurrentIncarnations = new CurrentIncarnations()
  readonly watched: WatchedDocuments = new WatchedDocuments()
  /** Returns the actor to write to a document with. It is not the node's own if an earlier copy was removed. */
  actorFor: (key: IncarnationKey, own: Actor) => Actor = (_, own) => own
  /** The listener of each document that belongs to the host itself. */
  readonly common: Map<string, () => void> = new Map()
  readonly #engine: () => NodeEngine | undefined
  readonly #listeners = new Set<(news: DocumentNews) => void>()

  constructor(engine: () => NodeEngine | undefined) {
    this.#engine = engine
  }

  /** The incarnation to edit: the current one, or a new one. */
  toEdit(document: string): IncarnationKey {
    return this.#undeleted(() => this.incarnations.toWrite(document))
  }

  /** Throws `NODE_DOCUMENT_MISSING`. */
  existing(document: string): IncarnationKey {
    checkDocumentName(document)
    const incarnation = this.#undeleted(() => this.incarnations.current(document))
    if (incarnation === undefined) {
      throw new NodeError('NODE_DOCUMENT_MISSING', `there is no document ${JSON.stringify(document)} on this node`)
    }
    return incarnation
  }

  /** Calls `find`, skipping incarnations that a peer has deleted but whose tombstone is not stored yet. */
  #undeleted<K extends IncarnationKey | undefined>(find: () => K): K {
    const incarnation = find()
    if (incarnation === undefined || this.#engine()?.stateOf(incarnation) !== 'ended') return incarnation
    this.incarnations.add(incarnation, true)
    return this.#undeleted(find)
  }

  /** Opens a document for the engine. */
  open(key: IncarnationKey, parts: readonly Uint8Array[], choice: ActorChoice, own: NodeActor): Doc {
    const { document, incarnation } = key
    // If there is no stored data, either the document is new or its content was lost.
    const isLost = choice === 'new' && parts.length === 0
    const name = nameOf(key)
    const actor = this.actorFor(key, isLost ? own.forRepair(name) : own.forIncarnation(name, choice))
    const doc = parts.length === 0 ? new Doc({ actor, incarnation }) : Doc.load(parts, { actor })
    // Listeners only see the current incarnation, not deleted ones or later ones that arrive out of order.
    const isCurrent = this.incarnations.toWrite(document).incarnation === incarnation
    if (isCurrent) this.watched.opened(document, doc, parts.length === 0 && choice === 'own')
    return doc
  }

  /** Called when the engine issues a write of a document's content or tombstone. */
  written(write: IncarnationWrite): void {
    const { document, kind } = write
    this.incarnations.add(write, kind === 'end')
    if (kind !== 'end') return
    // A peer may already have created the next incarnation.
    const incarnation = this.incarnations.current(document)
    const next = incarnation && this.#engine()?.document(incarnation)
    if (next === undefined) this.watched.reset(document)
    else this.watched.opened(document, next, false)
  }

  /** Called when a document has moved to other nodes. */
  forget(document: string): void {
    this.incarnations.forget(document)
    this.watched.reset(document)
  }

  watch(document: string, listener: DocumentListener): () => void {
    checkDocumentName(document)
    const incarnation = this.incarnations.current(document)
    return this.watched.watch(document, listener, incarnation && this.#engine()?.document(incarnation))
  }

  subscribe(listener: (news: DocumentNews) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  received(key: IncarnationKey): void {
    if (isCommonKey(key)) this.common.get(key.document)?.()
    else this.changed(key.document, 'remote')
  }

  changed(document: string, origin: DocumentNews['origin']): void {
    for (const listener of this.#listeners) listener({ document, origin })
  }

  clear(): void {
    this.#listeners.clear()
    this.common.clear()
    this.watched.clear()
  }
}

export function nameOf({ document, incarnation }: IncarnationKey): string {
  return `${incarnation}\n${document}`
}
