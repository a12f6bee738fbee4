/**
 * Opening envelopes is asynchronous, so it runs in passes, one at a time. Each reads what has changed in the carrier,
 * and then updates the document at once.
 */
import type { FieldSpecs } from '@joinery/core'
import type { Listeners } from '../../common/listeners.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import type { CarrierFields } from '../content/carrier.ts'
import { Serial } from '../waiting.ts'
import type { Inbox } from './inbox.ts'
import type { Intake } from './intake.ts'
import type { Refusals } from './refusals.ts'
import type { Salvage } from './salvage.ts'

type Progress = Required<Pick<DocReplica<CarrierFields>, 'isLive' | 'contact'>>

interface PassParts<S extends FieldSpecs> {
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly intake: Intake<S>
  readonly refusals: Refusals<S>
  readonly salvage: Salvage<S>
  readonly changed: Listeners<[]>
  readonly isClosed: boolean
  inBackground(task: Promise<unknown>): void
  repair(): void
  compactSoon(): void
}

export class Passes<S extends FieldSpecs> {
  isStarted = false
  #progress: Progress = { isLive: false, contact: 'none' }
  /** The number of passes that are waiting or running. */
  #reads = 0
  readonly #queue = new Serial()
  readonly #bridge: PassParts<S>

  constructor(bridge: PassParts<S>) {
    this.#bridge = bridge
  }

  /** Whether the inbox has all that the carrier has. */
  get isIdle(): boolean {
    return this.#reads === 0 && !this.#bridge.inbox.hasNews
  }

  /** The carrier's connection as of the content that the document shows, which lags behind during a pass. */
  get progress(): Progress {
    const { isLive, contact = 'none' } = this.#bridge.carrier
    if (this.isIdle) this.#progress = { isLive, contact }
    else if (!isLive) this.#progress = { ...this.#progress, isLive }
    return this.#progress
  }

  read(): Promise<void> {
    const { changed, inbox } = this.#bridge
    this.#reads += 1
    return this.#queue.run(async () => {
      try {
        while (this.isStarted && inbox.hasNews && !(await this.#pass()));
      } catch (error) {
        inbox.invalidate()
        throw error
      } finally {
        this.#reads -= 1
      }
      if (inbox.hasNews) this.readSoon()
      changed.emit()
    })
  }

  readSoon(): void {
    if (this.isStarted && this.#reads === 0 && !this.#bridge.isClosed) this.#bridge.inBackground(this.read())
  }

  /** Returns false if the carrier was replaced meanwhile. */
  async #pass(): Promise<boolean> {
    const { carrier, inbox, refusals } = this.#bridge
    const { doc, state, isLive, contact = 'none' } = carrier
    const reading = await inbox.read(doc, state?.pending ?? [])
    const { decision } = reading
    if (carrier.refusedCount > 0 && decision !== inbox.decision) await refusals.openDetached(decision.membership)
    if (doc !== carrier.doc) return false
    this.#bridge.intake.take(reading)
    this.#bridge.repair()
    await this.#bridge.salvage.run()
    this.#progress = { isLive, contact }
    this.#bridge.compactSoon()
    return true
  }
}
