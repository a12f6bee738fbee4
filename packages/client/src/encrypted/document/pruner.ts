/**
 * Keeps a carrier small, which the server cannot do. Packing loses nothing. A snapshot does, so the envelopes that it
 * replaces are removed only by a device that has computed the same bytes from them.
 */
import { CoreError, type FieldSpecs } from '@joinery/core'
import { expire, isExpiry, nextExpiryMs, purgeLimits } from '@joinery/core/internal'
import { equalBytes } from '@noble/ciphers/utils.js'
import type { Opened } from '../content/inspect.ts'
import type { Part, Snapshot } from '../content/parts.ts'
import { includesPart, lastOf, replay, weightOf } from '../content/replay.ts'
import { UnusedFiles } from '../files/unused-files.ts'
import { type Compactor, type CompactorParts, isSnapshot, type Pruning, partsOf, recordsOf } from './compactor.ts'
import { noteExpiry } from './expiries.ts'
import { loadDoc } from './plaintext.ts'

/** Larger envelopes are not packed again, which bounds how often a change is rewritten. */
const LOOSE_LENGTH_MAX = 16_384

/** The search for expired content reads the whole document. */
const EXPIRY_SEARCH_MS = 3_600_000

const replacedBy = (snapshot: Snapshot, all: readonly Opened[]): Opened[] =>
  all.filter(({ part }) => part !== snapshot && includesPart((actor) => snapshot.version.get(actor), part))

export class Pruner<S extends FieldSpecs> implements Pruning {
  readonly #parts: CompactorParts<S>
  readonly #compactor: Compactor<S>
  readonly #unusedFiles: UnusedFiles
  #searchAtMs = 0

  constructor(parts: CompactorParts<S>, compactor: Compactor<S>) {
    this.#parts = parts
    this.#compactor = compactor
    this.#unusedFiles = new UnusedFiles(parts, () => compactor.snapshot())
  }

  step(all: readonly Opened[], current: readonly Opened[]): void {
    // The snapshot waits for the next step, when the purge has been sent.
    if (this.#purge()) return
    // All devices order snapshots alike, so two cannot each remove the one that the other keeps.
    const [latest] = current
      .filter(isSnapshot)
      .sort((a, b) => weightOf(b.part) - weightOf(a.part) || (a.id < b.id ? 1 : -1))
    if (this.#compactor.mayDropHistory && (this.#shrink(all, latest) || this.#check(all, latest))) return
    this.#pack(this.#parts.outbox.savedOf(current))
  }

  /** Purges expired content, and notes when to look again. Returns whether there was any. */
  #purge(): boolean {
    const { keyring, options, plaintext } = this.#parts
    const nowMs = options.context.clock.nowMs()
    if (nowMs < this.#searchAtMs) return false
    const purges = [...expire(plaintext.doc)]
    // An open document may get deletions before the next search.
    const latestMs = options.isBackground ? Number.POSITIVE_INFINITY : nowMs + purgeLimits.ageMsMax
    const dueMs = Math.min(nextExpiryMs(plaintext.doc), latestMs)
    this.#searchAtMs = Math.min(dueMs, nowMs + EXPIRY_SEARCH_MS)
    if (keyring.device) this.#parts.inBackground(noteExpiry(keyring.device.vault, options.id, dueMs, nowMs))
    return purges.length > 0
  }

  /** Removes the envelopes that the latest snapshot replaces, if they lead to the same bytes. */
  #check(all: readonly Opened[], latest: Opened<Snapshot> | undefined): boolean {
    const { carrier, outbox } = this.#parts
    // The server could refuse an unsent snapshot, and then accept the removal.
    if (latest === undefined || (latest.part.device === this.#compactor.device && carrier.pending > 0)) return false
    const others = all.filter((envelope) => envelope !== latest)
    const replaced = replacedBy(latest.part, all)
    const own = replaced.length > 0 ? this.#compactor.snapshot() : undefined
    if (own === undefined) return false
    this.#compactor.hasFoundFault = !this.#agrees(latest.part, partsOf(others))
    if (this.#compactor.hasFoundFault) outbox.write(own, [latest])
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

  /** Replaces the history by a snapshot if it is much larger than the document, or keeps purged content or a file. */
  #shrink(all: readonly Opened[], latest: Opened<Snapshot> | undefined): boolean {
    const { outbox } = this.#parts
    const later = recordsOf(all).filter(({ header }) => lastOf(header) > (latest?.part.version.get(header.actor) ?? 0))
    const isLong = (): boolean =>
      later.some(({ header }) => isExpiry(header)) || this.#compactor.outgrowsDocument(later)
    const saved = outbox.savedOf(all)
    // Making a snapshot updates the size of the document.
    const made = isLong() ? this.#compactor.snapshot() : undefined
    const snapshot = isLong() ? made : this.#unusedFiles.snapshotThatFrees(saved)
    if (snapshot === undefined) return false
    this.#compactor.hasFoundFault = !this.#agrees(snapshot, partsOf(all))
    if (!this.#compactor.hasFoundFault) outbox.write(snapshot, replacedBy(snapshot, saved))
    return true
  }

  /** Packs only envelopes of the current epoch, because some members may not read earlier ones. */
  #pack(current: readonly Opened[]): void {
    const loose = current.filter((envelope) => !isSnapshot(envelope) && envelope.text.length < LOOSE_LENGTH_MAX)
    if (loose.length < Math.max(2, this.#parts.keyring.options.limits.looseEnvelopesMax)) return
    const unique = new Map(
      recordsOf(loose).map((record) => [`${record.header.actor} ${record.header.first} ${record.check}`, record]),
    )
    const records = [...unique.values()].sort((a, b) => a.header.timeMicros - b.header.timeMicros)
    this.#parts.outbox.write({ kind: 'pack', records }, loose)
  }
}
