/** Everything that a document has applied, in order. Unlike the document's own history, it is never compacted. */
import { type FieldSpecs, isSnapshot } from '@joinery/core'
import { type BareDoc, partsAt } from '@joinery/core/internal'
import { type LocalChange, nameOf } from '../local/pending-changes.ts'
import { changesIn, nameOfPart } from './changes.ts'
import { provisionalLimits } from './limits.ts'

export class Journal<S extends FieldSpecs> {
  readonly doc: BareDoc<S>
  readonly parts: Uint8Array[]
  readonly close: () => void
  #changes = 0
  #bytes = 0

  /** @param parts what the document has applied so far. Defaults to its history. */
  constructor(doc: BareDoc<S>, parts?: readonly Uint8Array[]) {
    this.doc = doc
    this.parts = parts ? [...parts] : partsAt(doc, doc.version()).map((part) => new Uint8Array(part))
    this.close = doc.subscribe(({ bytes }) => bytes && this.add(bytes))
  }

  get isLong(): boolean {
    return this.#changes > provisionalLimits.journalChangesMax || this.#bytes > provisionalLimits.bytesMax
  }

  /** Changes are added automatically. A snapshot is not, because its event has no bytes. */
  add(part: Uint8Array): void {
    this.parts.push(new Uint8Array(part))
    this.#changes += 1
    this.#bytes += part.length
  }

  without(changes: readonly LocalChange[]): Uint8Array[] {
    const names = new Set(changes.map(nameOf))
    return this.parts
      .flatMap((part) => (isSnapshot(part) ? [part] : changesIn(part)))
      .filter((part) => !names.has(nameOfPart(part)))
  }
}
