/** Keeps the whole document readable with the current key, and lets `pruner.ts` keep the carrier small. */
import { type ChangeRecord, CoreError, type FieldSpecs } from '@joinery/core'
import type { DocReplica } from '../../local/storage-provider.ts'
import type { CarrierFields } from '../content/carrier.ts'
import type { Opened } from '../content/inspect.ts'
import type { Part, Snapshot } from '../content/parts.ts'
import { includes, replay } from '../content/replay.ts'
import type { Keyring } from '../identity/keyring.ts'
import { hasProvisional } from '../unconfirmed/additions.ts'
import type { Inbox } from './inbox.ts'
import type { Outbox } from './outbox.ts'
import type { DocSettings, Plaintext } from './plaintext.ts'

export interface Pruning {
  /** @param current those of the usable envelopes that belong to the current epoch. */
  step(usable: readonly Opened[], current: readonly Opened[]): void
}

export type LoadPruner = () => Promise<
  new <S extends FieldSpecs>(
    parts: CompactorParts<S>,
    compactor: Compactor<S>,
  ) => Pruning
>

export interface CompactorParts<S extends FieldSpecs> {
  readonly options: DocSettings<S> & {
    readonly id: string
    readonly isBackground?: true
    readonly loadPruner: LoadPruner
  }
  readonly keyring: Keyring
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
  readonly repairer: { readonly isDue: boolean }
  inBackground(task: Promise<unknown>): void
  compactSoon(): void
}

export const isSnapshot = (envelope: Opened): envelope is Opened<Snapshot> => envelope.part.kind === 'snapshot'
export const partsOf = (envelopes: readonly Opened[]): Part[] => envelopes.map(({ part }) => part)
export const recordsOf = (envelopes: readonly Opened[]): ChangeRecord[] =>
  envelopes.flatMap(({ part }) => (part.kind === 'snapshot' ? [] : part.records))

export class Compactor<S extends FieldSpecs> {
  /** Set if the envelopes of the current epoch may not contain the whole document. */
  mayBeIncomplete = true
  /** Whether a snapshot has failed its check. The device then checks no more, or two could alternate forever. */
  hasFoundFault = false
  readonly #parts: CompactorParts<S>
  #pruner: Pruning | undefined
  #snapshotBytes = 0

  constructor(parts: CompactorParts<S>) {
    this.#parts = parts
  }

  /** Whether the next step should not wait for a timer, which a program that saves and exits never reaches. */
  get isUrgent(): boolean {
    return this.mayBeIncomplete || (this.mayDropHistory && this.outgrowsDocument(recordsOf(this.#parts.inbox.accepted)))
  }

  /** Until this has succeeded, a step can only complete the current epoch. Rejects with `CLIENT_OFFLINE`. */
  async load(): Promise<void> {
    if (this.#pruner) return
    const Pruner = await this.#parts.options.loadPruner()
    this.#pruner ??= new Pruner(this.#parts, this)
  }

  /** Takes the most urgent step, if any. The inbox must be up to date, and the outbox empty. */
  step(): void {
    const { carrier, inbox, outbox, plaintext } = this.#parts
    // A snapshot or pack would keep the content of a provisional change, even if that is refused.
    if (plaintext.isBlank || hasProvisional(carrier)) return
    const waiting = new Set(plaintext.waiting)
    const all = inbox.accepted.filter(({ part }) => !plaintext.failures.has(part) && !waiting.has(part))
    const current = all.filter(({ sender }) => sender.epoch === outbox.sealer?.epoch)
    if (!this.#complete(all, current)) this.#pruner?.step(all, current)
  }

  /** Returns a snapshot of the document, or undefined if it has types that this application does not know. */
  snapshot(): Snapshot | undefined {
    const {
      plaintext: { doc },
      options,
    } = this.#parts
    try {
      const bytes = doc.snapshot()
      this.#snapshotBytes = bytes.length
      return {
        kind: 'snapshot',
        device: this.device,
        madeAtMs: options.context.clock.nowMs(),
        bytes,
        version: doc.version(),
      }
    } catch (error) {
      if (error instanceof CoreError && error.code === 'CORE_FORMAT_UNSUPPORTED') return undefined
      throw error
    }
  }

  get mayDropHistory(): boolean {
    return !this.hasFoundFault && !this.#parts.repairer.isDue
  }

  get device(): string {
    return this.#parts.keyring.device?.pair.sign ?? ''
  }

  /** Makes the whole document readable with the current key: after a new epoch, a late edit or a loss. */
  #complete(all: readonly Opened[], current: readonly Opened[]): boolean {
    if (!this.mayBeIncomplete) return false
    // A waiting part may be from an earlier epoch, and can apply at any time.
    this.mayBeIncomplete = this.#parts.plaintext.waiting.length > 0
    if (includes(replay(partsOf(current)).known, this.#parts.plaintext.doc.version())) return false
    const snapshot = this.snapshot()
    if (snapshot === undefined) return false
    // Earlier snapshots of this device that loading does not need were never checked, and can go.
    const needed = new Set(replay(partsOf(all)).steps.map(({ part }) => part))
    const isObsolete = ({ part }: Opened<Snapshot>): boolean => part.device === this.device && !needed.has(part)
    this.#parts.outbox.write(snapshot, all.filter(isSnapshot).filter(isObsolete))
    return true
  }

  outgrowsDocument(records: readonly ChangeRecord[]): boolean {
    const bytes = records.reduce((sum, record) => sum + record.bytes.length, 0)
    return bytes > Math.max(this.#parts.keyring.options.limits.changeBytesMax, 2 * this.#snapshotBytes)
  }
}
