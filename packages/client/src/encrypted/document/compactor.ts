/**
 * Keeps a carrier small, which the server cannot do. Packing loses nothing. A snapshot does, so the envelopes that it
 * replaces stay until another device has computed the same bytes from them.
 */
import { CoreError, type FieldSpecs } from '@joinery/core'
import { purgeExpired } from '@joinery/core/format-2'
import { equalBytes } from '@noble/ciphers/utils.js'
import type { Opened } from '../content/inspect.ts'
import type { Part, Snapshot } from '../content/parts.ts'
import { includes, includesPart, lastOf, replay, weightOf } from '../content/replay.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { Inbox } from './inbox.ts'
import type { Outbox } from './outbox.ts'
import { type DocSettings, loadDoc, type Plaintext } from './plaintext.ts'

interface CompactorParts<S extends FieldSpecs> {
  readonly options: DocSettings<S>
  readonly keyring: Keyring
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
  readonly repairer: { readonly isDue: boolean }
  readonly unconfirmed: { readonly exists: boolean } | undefined
}

/** Larger envelopes are not packed again, which bounds how often a change is rewritten. */
const LOOSE_LENGTH_MAX = 16_384

const isSnapshot = (envelope: Opened): envelope is Opened<Snapshot> => envelope.part.kind === 'snapshot'
const partsOf = (envelopes: readonly Opened[]): Part[] => envelopes.map(({ part }) => part)
const recordsOf = (envelopes: readonly Opened[]) =>
  envelopes.flatMap(({ part }) => (part.kind === 'snapshot' ? [] : part.records))
const replacedBy = (snapshot: Opened<Snapshot>, all: readonly Opened[]): Opened[] =>
  all.filter((each) => each !== snapshot && includesPart((actor) => snapshot.part.version.get(actor), each.part))

export class Compactor<S extends FieldSpecs> {
  /** Set if the envelopes of the current epoch may not contain the whole document. */
  mayBeIncomplete = true
  /** Whether a snapshot has failed its check. The device then checks no more, or two could alternate forever. */
  hasFoundFault = false
  readonly #parts: CompactorParts<S>
  #snapshotBytes = 0

  constructor(parts: CompactorParts<S>) {
    this.#parts = parts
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
      this.#check(all, latest) ||
      this.#shrink(all, latest) ||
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

  get #device(): string {
    return this.#parts.keyring.device?.pair.sign ?? ''
  }

  /** Makes the whole document readable with the current key: after a new epoch, a late edit or a loss. */
  #complete(all: readonly Opened[], current: readonly Opened[]): boolean {
    if (!this.mayBeIncomplete) return false
    // A waiting part may be from an earlier epoch, and can apply at any time.
    this.mayBeIncomplete = this.#parts.plaintext.waiting.length > 0
    if (includes(replay(partsOf(current)).known, this.#parts.plaintext.doc.version())) return false
    return this.#write(this.snapshot(), all)
  }

  /** Removes the envelopes that the latest snapshot replaces, if they lead to the same bytes. */
  #check(all: readonly Opened[], latest: Opened<Snapshot> | undefined): boolean {
    const { inbox, keyring, options, outbox } = this.#parts
    if (latest === undefined || this.hasFoundFault || this.#parts.repairer.isDue) return false
    const { device, madeAtMs } = latest.part
    const isOverdue = options.context.clock.nowMs() - madeAtMs >= keyring.options.limits.uncheckedSnapshotMsMax
    // A member without history would rely on an earlier snapshot that nobody has checked.
    if ((device === this.#device || inbox.count('withheld') > 0) && !isOverdue) return false
    const others = all.filter((envelope) => envelope !== latest)
    const replaced = replacedBy(latest, all)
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

  /** Writes a snapshot if the changes since the latest one are much larger than the document. */
  #shrink(all: readonly Opened[], latest: Opened<Snapshot> | undefined): boolean {
    // Replacing an unchecked snapshot would postpone its check.
    if (latest && replacedBy(latest, all).length > 0) return false
    const later = recordsOf(all).filter(({ header }) => lastOf(header) > (latest?.part.version.get(header.actor) ?? 0))
    const bytes = later.reduce((sum, record) => sum + record.bytes.length, 0)
    const isDue = (): boolean =>
      bytes > Math.max(this.#parts.keyring.options.limits.changeBytesMax, 2 * this.#snapshotBytes)
    // The snapshot waits for the next step, when the purge has been sent.
    if (isDue() && purgeExpired(this.#parts.plaintext.doc).length > 0) return true
    const snapshot = isDue() ? this.snapshot() : undefined
    return isDue() && this.#write(snapshot, all)
  }

  /** Adds a snapshot in place of the unchecked ones, which are those that loading does not need. */
  #write(snapshot: Snapshot | undefined, all: readonly Opened[]): boolean {
    if (snapshot === undefined) return false
    const needed = new Set(replay(partsOf(all)).steps.map(({ part }) => part))
    const isObsolete = ({ part }: Opened<Snapshot>): boolean => part.device === this.#device && !needed.has(part)
    this.#parts.outbox.write(snapshot, this.#keepsEnvelopes ? [] : all.filter(isSnapshot).filter(isObsolete))
    return true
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
