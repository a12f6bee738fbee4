/** Collects local changes, and writes them to the carrier as envelopes. */
import { type ChangeRecord, editedPlace, isSeedActor, type SchemaDoc } from '@joinery/core'
import type { Host } from '@joinery/http-client/common'
import type { DocReplica } from '../../local/storage-provider.ts'
import {
  type Carrier,
  type CarrierFields,
  ENVELOPES,
  idOf,
  piecesOf,
  REVISION,
  removeEnvelope,
  SALTS,
} from '../content/carrier.ts'
import { type Sealer, sealEnvelope } from '../content/envelope.ts'
import { encodePart, type Part } from '../content/parts.ts'
import { toText } from '../crypto/base64url.ts'
import { fail } from '../errors.ts'
import { listFiles } from '../files/listing.ts'
import { onlyCompactionIsUnsent } from './compaction-changes.ts'

type CarrierDoc = Pick<SchemaDoc<CarrierFields>, 'change'>

interface OutboxOptions {
  readonly host: Host
  readonly intervalMs: number
  readonly carrier: () => DocReplica<CarrierFields>
  /** Returns the key that takes the place of the document's for new edits, if any. */
  readonly draftSealer: () => Sealer | undefined
  readonly onSealed: (text: string, part: Part, sealer: Sealer) => void
}

export function sealPart(sealer: Sealer, part: Part): string {
  return toText(sealEnvelope(sealer, part.kind, encodePart(part)))
}

/** Marks the carrier as changed, and stores the salt that readers need. */
export function stamp(root: Carrier, { salt }: Sealer): void {
  if (salt !== undefined && !root[SALTS].has(salt)) root[SALTS].setLww(salt, true)
  root[REVISION].increment()
}

export class Outbox {
  /** The latest key with which this person could write. It outlasts the role, so that no accepted edit is dropped. */
  sealer: Sealer | undefined
  /** The changes that are not in an envelope yet. */
  unsealed: ChangeRecord[] = []
  /** Set while it is unknown whether the carrier still has what these changes depend on. */
  isHeld = false
  /** Whether changes are sealed meanwhile. */
  #sealsHeld = false
  readonly #options: OutboxOptions
  #cancel: (() => void) | undefined
  #place: string | undefined
  /** Counts edits as people do: consecutive changes to one text or value are one. */
  #edits = 0
  /** The number of the first edit in `unsealed`. */
  #firstEdit = 0
  /** The changes of the carrier since it was last saved. Those of compaction contain no edit. */
  #written: { readonly id?: string; readonly firstEdit?: number }[] = []

  constructor(options: OutboxOptions) {
    this.#options = options
  }

  /** The number of edits that the server has not stored. A change from another run or tab counts as one. */
  get unsaved(): number {
    const saved = this.#written.length - this.#options.carrier().pending
    if (saved < 0 && this.unsealed.length === 0 && onlyCompactionIsUnsent(this.#options.carrier())) return 0
    let first: number | undefined
    for (let i = Math.max(0, saved); i < this.#written.length && !first; i += 1) first = this.#written[i]?.firstEdit
    if (this.unsealed.length > 0) first ??= this.#firstEdit
    return Math.max(0, -saved) + (first ? this.#edits - first + 1 : 0)
  }

  /** Returns those of the envelopes that the server is known to have stored. */
  savedOf<T extends { readonly id: string }>(envelopes: readonly T[]): T[] {
    const saved = this.#written.length - this.#options.carrier().pending
    const unsaved = new Set(this.#written.slice(saved).map(({ id }) => id))
    return saved < 0 ? [] : envelopes.filter(({ id }) => !unsaved.has(id))
  }

  /** Called when the server has stored all changes of the carrier. */
  noteSaved(): void {
    this.#written = []
  }

  /** Seals the first change after a pause within the same task, and later ones once per interval. */
  add(record: ChangeRecord): void {
    const hasMessage = record.header.message !== undefined
    if (hasMessage) this.flush()
    this.#count(record, this.unsealed.length === 0)
    this.unsealed.push(record)
    if (hasMessage) this.flush()
    else if (this.#cancel === undefined && this.unsealed.length === 1) queueMicrotask(() => this.flush())
  }

  /** @param isOwn whether the carrier has given up only unsent envelopes, and so still has the same keys. */
  hold(isOwn: boolean): void {
    this.#sealsHeld = isOwn && (this.#sealsHeld || !this.isHeld)
    this.isHeld = true
  }

  flush(): void {
    const { host, intervalMs } = this.#options
    const records = this.unsealed
    if (records.length === 0 || (this.isHeld && !this.#sealsHeld)) return
    this.unsealed = []
    this.write({ kind: 'changes', records }, [], this.#options.draftSealer())
    if (intervalMs === 0) return
    this.#cancel?.()
    this.#cancel = host.setTimer(intervalMs, () => {
      this.#cancel = undefined
      this.flush()
    })
  }

  /** Adds an envelope, and in the same change removes those that it replaces. */
  write(part: Part, replaced: readonly { readonly id: string }[] = [], sealer: Sealer = this.#requireSealer()): void {
    this.#put(this.#options.carrier().doc, part, replaced, sealer)
  }

  /** Seals changes that are no edits into another document than the carrier's, and returns its new changes. */
  writeInto(doc: CarrierDoc, records: readonly ChangeRecord[]): Uint8Array[] {
    const { length } = this.#written
    const changes = this.#put(doc, { kind: 'changes', records }, [], this.#requireSealer())
    // They are counted once the carrier has them.
    this.#written.length = length
    return changes
  }

  /** Called when `count` changes without edits have been put among the carrier's pending ones. */
  noteInserted(count: number): void {
    const at = Math.max(0, this.#written.length + count - this.#options.carrier().pending)
    this.#written = [
      ...this.#written.slice(0, at),
      ...Array.from({ length: count }, () => ({})),
      ...this.#written.slice(at),
    ]
  }

  #put(doc: CarrierDoc, part: Part, replaced: readonly { readonly id: string }[], sealer: Sealer): Uint8Array[] {
    const text = sealPart(sealer, part)
    const pieces = piecesOf(text)
    const hasMessage = part.kind === 'changes' && part.records.some(({ header }) => header.message !== undefined)
    this.#options.onSealed(text, part, sealer)
    const written = { id: idOf(text), ...(part.kind === 'changes' && { firstEdit: this.#firstEdit }) }
    return pieces.flatMap((piece) => {
      this.#written.push(written)
      const isLast = piece === pieces.at(-1)
      const put = (root: Carrier): void => {
        root[ENVELOPES].setLww(...piece)
        if (!isLast) return
        for (const { id } of replaced) removeEnvelope(root, id)
        listFiles(root, sealer.document, idOf(text), part)
        stamp(root, sealer)
      }
      // A unique message gives the change its own entry in the server's history.
      return doc.change(put, isLast && hasMessage ? { message: piece[0] } : undefined) ?? []
    })
  }

  remove(envelopes: readonly { readonly id: string }[]): void {
    this.#maintain((root) => {
      for (const { id } of envelopes) removeEnvelope(root, id)
    })
  }

  /** Makes a change without content, for the server to acknowledge. */
  touch(): void {
    const sealer = this.#requireSealer()
    this.#maintain((root) => stamp(root, sealer))
  }

  close(): void {
    this.flush()
    this.#cancel?.()
  }

  #maintain(mutate: (root: Carrier) => void): void {
    const carrier = this.#options.carrier()
    carrier.requireWritable()
    this.#written.push({})
    if (!carrier.change(mutate)) this.#written.pop()
  }

  #requireSealer(): Sealer {
    return this.sealer ?? fail('ENCRYPTION_STATE', 'this device has no key for the document')
  }

  #count(record: ChangeRecord, isFirst: boolean): void {
    const isSeed = isSeedActor(record.header.actor)
    const place = isSeed ? undefined : editedPlace(record)
    if (!isSeed && (place === undefined || place !== this.#place)) this.#edits += 1
    this.#place = place
    if (isFirst) this.#firstEdit = isSeed ? this.#edits + 1 : this.#edits
  }
}
