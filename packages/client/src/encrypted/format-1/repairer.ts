/** Repeats the edits of a deleted list record in its restored copy, as the server does in plain documents. */
import { type FieldSpecs, HybridClock, readChangeRecord, type SchemaDoc } from '@joinery/core'
import { formatOf } from '@joinery/core/format-2'
import { inTurns, watchCopies } from '@joinery/core/internal'
import type { Round } from '@joinery/core/internal/forward-rounds'
import { randomBytes } from '@noble/hashes/utils.js'
import { loadLater } from '../../full/load-later.ts'
import { INCARNATION } from '../content/parts.ts'
import { replay, type Step } from '../content/replay.ts'
import type { Bridge, Repairs } from '../document/bridge.ts'
import { loadOnline } from '../on-demand.ts'
import { isOffline } from '../request-failures.ts'
import { Serial } from '../waiting.ts'

const ACTOR_EPOCH_BYTES = 12
/** A repair that keeps failing must not block compaction, which may be what frees the space for it. */
const FAILURES_MAX = 3

export class Repairer<S extends FieldSpecs> implements Repairs {
  readonly #bridge: Bridge<S>
  readonly #migrate: (id: string, change: Uint8Array) => Promise<void>
  readonly #serial = new Serial()
  /** Counts the signs of a missed edit. */
  #alerts = 0
  #handled = 0
  #failures = 0
  #stopWaiting: (() => void) | undefined

  /** @param migrate submits a migration of the carrier. */
  constructor(bridge: Bridge<S>, migrate: (id: string, change: Uint8Array) => Promise<void>) {
    this.#migrate = migrate
    this.#bridge = bridge
  }

  /** Whether a restored record may lack an edit. Finding out takes the history. */
  get isDue(): boolean {
    return this.#handled < this.#alerts && formatOf(this.#bridge.plaintext.doc) === 1
  }

  /** Must be called before the document is filled. */
  watch(doc: Pick<SchemaDoc, 'find'>): void {
    const alert = (): void => {
      this.#alerts += 1
    }
    watchCopies(doc, { restored: alert, superseded: alert })
  }

  /** Submits a round if an edit is missing. Reports a failure in the status. */
  run(): Promise<void> {
    const bridge = this.#bridge
    return this.#serial.run(async () => {
      await bridge.read()
      // A round must depend only on what the server has.
      if (!this.isDue || !bridge.canMaintain || bridge.carrier.pending > 0 || bridge.inbox.hasNews) return
      const alerts = this.#alerts
      try {
        if (await this.#attempt()) this.#handled = alerts
        this.#failures = 0
      } catch (error) {
        if (!isOffline(error)) this.#failures += 1
        if (this.#failures >= FAILURES_MAX) this.#handled = alerts
        bridge.report(error as Error)
      }
      if (this.isDue) bridge.compactSoon()
    })
  }

  /** Returns false if the device must look again, because another one may have won the round with fewer edits. */
  async #attempt(): Promise<boolean> {
    const bridge = this.#bridge
    const { carrier, inbox, options, outbox, plaintext } = bridge
    const { sealer } = outbox
    if (sealer === undefined || outbox.unsealed.length > 0) return false
    const parts = inbox.accepted.map(({ part }) => part).filter((part) => !plaintext.failures.has(part))
    const [snapshot, version, { incarnation }] = [carrier.doc.snapshot(), carrier.doc.version(), carrier.doc]
    const { doc } = carrier
    const { number, changes, isWaiting } = await this.#nextRound(replay(parts).steps)
    this.#stopWaiting?.()
    this.#stopWaiting = isWaiting ? this.#watchInsertions() : undefined
    if (changes.length === 0) return true
    const { envelopeMigration } = await loadOnline()
    const migration = envelopeMigration(sealer, number, changes.map(readChangeRecord))
    // This device cannot read the round that has the number, and so cannot tell what is still missing.
    if (migration.isDone({ version: () => version, incarnation })) return true
    if (!bridge.canMaintain) return false
    if (bridge.unconfirmed && !((await bridge.unconfirmed.confirm()) && doc === carrier.doc)) return false
    await this.#migrate(options.id, migration.change(snapshot))
    await bridge.expect(() => migration.isDone(carrier.doc))
    return false
  }

  async #nextRound(steps: readonly Step[]): Promise<Round> {
    const { clock, host } = this.#bridge.options.context
    const { nextRound } = await loadLater(() => import('@joinery/core/internal/forward-rounds'))
    const start = steps.findLastIndex(({ part }) => part.kind === 'snapshot') + 1
    const log = steps.map(({ bytes }) => bytes)
    const work = nextRound({
      parts: log.slice(0, start),
      changes: log.slice(start),
      like: this.#bridge.plaintext.doc,
      incarnation: INCARNATION,
      clock: new HybridClock(clock.nowMs),
      epoch: randomBytes(ACTOR_EPOCH_BYTES),
      onError: (error) => this.#bridge.report(error as Error),
    })
    return inTurns(work, clock.nowMs, () => new Promise((resolve) => host.setTimer(0, resolve)))
  }

  /** `watchCopies` does not report an undo on this device. */
  #watchInsertions(): () => void {
    return this.#bridge.plaintext.doc.subscribe(({ origin, patches }) => {
      if (origin === 'local' && patches.some((patch) => patch.type === 'insert' && Array.isArray(patch.value)))
        this.#alerts += 1
    })
  }
}
