/** Repeats the edits of a list record that was deleted in format 1 in its copy, as a server does in plain documents. */
import type { FieldSpecs, SchemaDoc } from '@joinery/core'
import { watchCopies } from '@joinery/core/internal'
import { loadLater } from '../../common/load-later.ts'
import type { Bridge, Repairs } from '../document/bridge.ts'
import { isOffline } from '../request-failures.ts'
import { Serial } from '../waiting.ts'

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
    return this.#handled < this.#alerts
  }

  /** Must be called before the document is filled. */
  watch(doc: Pick<SchemaDoc, 'find'>): void {
    let hasFormat1 = false
    const alert = (): void => {
      if (hasFormat1) this.#alerts += 1
    }
    const deletedInFormat1 = (): void => {
      hasFormat1 = true
    }
    watchCopies(doc, { deletedInFormat1, restored: alert, superseded: alert })
  }

  /** Submits a round if an edit is missing. Reports a failure in the status. */
  run(): Promise<void> {
    const bridge = this.#bridge
    return this.#serial.run(async () => {
      await bridge.read()
      if (!this.#mayRun) return
      const alerts = this.#alerts
      try {
        const { submitRound } = await loadLater(() => import('./round.ts'))
        const onRound = (isWaiting: boolean) => this.#watchInsertions(isWaiting)
        if (this.#mayRun && (await submitRound(bridge, this.#migrate, onRound))) this.#handled = alerts
        this.#failures = 0
      } catch (error) {
        if (!isOffline(error)) this.#failures += 1
        if (this.#failures >= FAILURES_MAX) this.#handled = alerts
        bridge.report(error as Error)
      }
      if (this.isDue) bridge.compactSoon()
    })
  }

  /** A round must depend only on what the server has. */
  get #mayRun(): boolean {
    const { canMaintain, carrier, inbox } = this.#bridge
    return this.isDue && canMaintain && carrier.pending === 0 && !inbox.hasNews
  }

  /** `watchCopies` does not report an undo on this device. */
  #watchInsertions(isWanted: boolean): void {
    this.#stopWaiting?.()
    this.#stopWaiting = undefined
    if (!isWanted) return
    this.#stopWaiting = this.#bridge.plaintext.doc.subscribe(({ origin, patches }) => {
      if (origin === 'local' && patches.some((patch) => patch.type === 'insert' && Array.isArray(patch.value)))
        this.#alerts += 1
    })
  }
}
