/**
 * Keeps a carrier small, which the server cannot do. Packing loses nothing. A snapshot does, so the envelopes that it
 * replaces are removed only by a device that has computed the same bytes from them.
 */
import { type ChangeRecord, CoreError, type FieldSpecs } from '@joinery/core'
import { purgeExpired } from '@joinery/core/format-2'
import { equalBytes } from '@noble/ciphers/utils.js'
import type { DocReplica } from '../../client/storage-provider.ts'
import type { CarrierFields } from '../content/carrier.ts'
import type { Opened } from '../content/inspect.ts'
import type { Part, Snapshot } from '../content/parts.ts'
import { includes, includesPart, lastOf, replay, weightOf } from '../content/replay.ts'
import { UnusedFiles } from '../files/unused-files.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { Inbox } from './inbox.ts'
import type { Outbox } from './outbox.ts'
import { type DocSettings, loadDoc, type Plaintext } from './plaintext.ts'

interface CompactorParts<S extends FieldSpecs> {
  readonly options: DocSettings<S> & { readonly id: string }
  readonly keyring: Keyring
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
  readonly repairer: { readonly isDue: boolean }
  readonly unconfirmed: { readonly exists: boolean } | undefined
  compactSoon(): void
}

/** Larger envelopes are not packed again, which bounds how often a change is rewritten. */
const LOOSE_LENGTH_MAX = 16_384

const isSnapshot = (envelope: Opened): envelope is Opened<Snapshot> => envelope.part.kind === 'snapshot'
const partsOf = (envelopes: readonly Opened[]): Part[] => envelopes.map(({ part }) => part)
const recordsOf = (envelopes: readonly Opened[]) =>
  envelopes.flatMap(({ part }) => (part.kind === 'snapshot' ? [] : part.records))
const replacedBy = (snapshot: Snapshot, all: readonly Opened[]): Opened[] =>
  all.filter(({ part }) => part !== snapshot && includesPart((actor) => snapshot.version.get(actor), part))

export class Compactor<S extends FieldSpecs> {
  /** Set if the envelopes of the current epoch may not contain the whole document. */
  mayBeIncomplete = true
  /** Whether a snapshot has failed its check. The device then checks no more, or two could alternate forever. */
  hasFoundFault = false
  readonly #parts: CompactorParts<S>
  readonly #unusedFiles: UnusedFiles
  #snapshotBytes = 0

  constructor(parts: CompactorParts<S>) {
    this.#parts = parts
    this.#unusedFiles = new UnusedFiles(parts, () => this.snapshot())
  }

  /** Whether the next step should not wait for a timer, which a program that saves and exits never reaches. */
  get isUrgent(): boolean {
    return (
      this.mayBeIncomplete || (this.#mayDropHistory && this.#outgrowsDocument(recordsOf(this.#parts.inbox.accepted)))
    )
  }

  /** Takes the most urgent step, if any. The inbox must be up to date, and the outbox empty. */
  step(): void {
    const { inbox, outbox, plaintext } = this.#parts
    if (plaintext.isBlank) return
    const waiting = new Set(plaintext.waiting)
    const all = inbox.accepted.filter(({ part }) => !plaintext.failures.has(part) && !waiting.has(part))
    const current = all.filter(({ sender }) => sender.epoch === outbox.sealer?.epoch)
    // All devices order snapshots alike, so two cannot each remove the one that the other keeps.
    const [latest] = current
      .filter(isSnapshot)
      .sort((a, b) => weightOf(b.part) - weightOf(a.part) || (a.id < b.id ? 1 : -1))
    void (
      this.#complete(all, current) ||
      this.#keepsEnvelopes ||
      (this.#mayDropHistory && (this.#shrink(all, latest) || this.#check(all, latest))) ||
      this.#pack(outbox.savedOf(current))
    )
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
        device: this.#device,
        madeAtMs: options.context.clock.nowMs(),
        bytes,
        version: doc.version(),
      }
    } catch (error) {
      if (error instanceof CoreError && error.code === 'CORE_FORMAT_UNSUPPORTED') return undefined
      throw error
    }
  }

  /** The envelopes behind a provisional change must stay, because their edits may have to be repeated. */
  get #keepsEnvelopes(): boolean {
    return this.#parts.unconfirmed?.exists === true
  }

  get #mayDropHistory(): boolean {
    return !this.hasFoundFault && !this.#parts.repairer.isDue
  }

  get #device(): string {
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
    const isObsolete = ({ part }: Opened<Snapshot>): boolean => part.device === this.#device && !needed.has(part)
    this.#parts.outbox.write(snapshot, this.#keepsEnvelopes ? [] : all.filter(isSnapshot).filter(isObsolete))
    return true
  }

  /** Removes the envelopes that the latest snapshot replaces, if they lead to the same bytes. */
  #check(all: readonly Opened[], latest: Opened<Snapshot> | undefined): boolean {
    const { carrier, outbox } = this.#parts
    // The server could refuse an unsent snapshot, and then accept the removal.
    if (latest === undefined || (latest.part.device === this.#device && carrier.pending > 0)) return false
    const others = all.filter((envelope) => envelope !== latest)
    const replaced = replacedBy(latest.part, all)
    const own = replaced.length > 0 ? this.snapshot() : undefined
    if (own === undefined) return false
    this.hasFoundFault = !this.#agrees(latest.part, partsOf(others))
    if (this.hasFoundFault) outbox.write(own, [latest])
    else outbox.remove(replaced)
    return true
  }

  #agrees(snapshot: Snapshot, history: readonly Part[]): boolean {
    const { options } = this.#parts
    try {
      // Encode the snapshot again, since another release may have written it.
      const claimed = loadDoc(options, [])
      claimed.apply(snapshot.bytes)
      const { steps } = replay([...history, snapshot], { upTo: snapshot.version })
      return equalBytes(claimed.snapshot(), loadDoc(options, steps).snapshot())
    } catch (error) {
      if (error instanceof CoreError) return false
      throw error
    }
  }

  /** Replaces the history by a snapshot if it is much larger than the document, or keeps an unused file. */
  #shrink(all: readonly Opened[], latest: Opened<Snapshot> | undefined): boolean {
    const { outbox, plaintext } = this.#parts
    const later = recordsOf(all).filter(({ header }) => lastOf(header) > (latest?.part.version.get(header.actor) ?? 0))
    const isLong = (): boolean => this.#outgrowsDocument(later)
    // The snapshot waits for the next step, when the purge has been sent.
    if (isLong() && purgeExpired(plaintext.doc).length > 0) return true
    const saved = outbox.savedOf(all)
    // Making a snapshot updates the size of the document.
    const made = isLong() ? this.snapshot() : undefined
    const snapshot = isLong() ? made : this.#unusedFiles.snapshotThatFrees(saved)
    if (snapshot === undefined) return false
    this.hasFoundFault = !this.#agrees(snapshot, partsOf(all))
    if (!this.hasFoundFault) outbox.write(snapshot, replacedBy(snapshot, saved))
    return true
  }

  #outgrowsDocument(records: readonly ChangeRecord[]): boolean {
    const bytes = records.reduce((sum, record) => sum + record.bytes.length, 0)
    return bytes > Math.max(this.#parts.keyring.options.limits.changeBytesMax, 2 * this.#snapshotBytes)
  }

  /** Packs only envelopes of the current epoch, because some members may not read earlier ones. */
  #pack(current: readonly Opened[]): boolean {
    const loose = current.filter((envelope) => !isSnapshot(envelope) && envelope.text.length < LOOSE_LENGTH_MAX)
    if (loose.length < Math.max(2, this.#parts.keyring.options.limits.looseEnvelopesMax)) return false
    const unique = new Map(
      recordsOf(loose).map((record) => [`${record.header.actor} ${record.header.first} ${record.check}`, record]),
    )
    const records = [...unique.values()].sort((a, b) => a.header.timeMicros - b.header.timeMicros)
    this.#parts.outbox.write({ kind: 'pack', records }, loose)
    return true
  }
}
