/**
 * Keeps a document on one seed. While unsent edits have a rival seed, the carrier sends nothing, and the document shows
 * either those edits or the other content, so that no new edit depends on both. The edits are then repeated on that
 * content.
 */
import type { ActorId, FieldSpecs } from '@joinery/core'
import type { Listeners } from '../../common/listeners.ts'
import { Replica } from '../../document/replica.ts'
import { baseOf } from '../../local/replica-state.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import type { CarrierFields } from '../content/carrier.ts'
import type { Sealer } from '../content/envelope.ts'
import type { Opened } from '../content/inspect.ts'
import { partsOf } from '../document/compactor.ts'
import type { Inbox } from '../document/inbox.ts'
import type { Outbox } from '../document/outbox.ts'
import type { Plaintext } from '../document/plaintext.ts'
import type { Refusals } from '../document/refusals.ts'
import type { Stranded } from '../document/stranded.ts'
import type { Membership } from '../keys/membership.ts'
import type { EncryptionState } from '../types.ts'
import { findRivals, type Rival, without } from './find-rivals.ts'
import { type Repeated, type RepeatParts, repeatRival, type Unmerged } from './repeat.ts'
import { unsend } from './unsend.ts'

/** How long a tab leaves the edits to the tabs that show them, whose users may still be typing. */
const OTHER_TABS_MS = 1_000

interface RivalParts<S extends FieldSpecs> extends RepeatParts<S> {
  readonly stranded: Pick<Stranded<S>, 'noteReplaced'>
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
  readonly refusals: Refusals<S>
  readonly dispatch: { readonly draftSealer: Sealer | undefined }
  readonly intake: { rebuild(): void }
  readonly passes: { readonly isIdle: boolean }
  readonly membership: Membership | undefined
  readonly state: EncryptionState
  readonly changed: Listeners<[]>
  readonly isClosed: boolean
  until(condition: () => boolean): Promise<void>
  waitFor(task: Promise<void>, givesUp: () => boolean): Promise<void>
  inBackground(task: Promise<unknown>): void
}

export class Rivals<S extends FieldSpecs> {
  /** Set while the edits cannot be repeated. */
  unmerged: Unmerged<S> | undefined
  /** Set while they wait for the application to open the document with its seed. */
  needsSeed = false
  readonly #bridge: RivalParts<S>
  #found: readonly Rival[] = []
  /** The rival that the document shows in place of the other content. */
  #shown: Rival | undefined
  /** The seeds that are sent although the document has other content. */
  readonly #staying = new Set<ActorId>()
  #isScheduled = false

  constructor(bridge: RivalParts<S>) {
    this.#bridge = bridge
  }

  get exist(): boolean {
    return this.#found.length > 0
  }

  get hideStored(): boolean {
    return this.#shown !== undefined
  }

  shownOf(envelopes: readonly Opened[]): readonly Opened[] {
    const ids = this.#shown && new Set(this.#shown.envelopes.map(({ id }) => id))
    return ids ? envelopes.filter(({ id }) => ids.has(id)) : without(envelopes, this.#found)
  }

  /**
   * Called when the inbox has changed. Returns whether the document has to be built again.
   * @param isFirst whether it is built for the first time.
   */
  update(isFirst = false): boolean {
    const { outbox, plaintext } = this.#bridge
    const [before, wasShown] = [this.#found.length, this.#shown?.seed]
    this.#find()
    if (this.exist && outbox.unsealed.length > 0) {
      outbox.flush()
      this.#find()
    }
    this.#shown = this.#found.find(({ seed }) => isFirst || (!plaintext.isBlank && plaintext.known(seed) > 0))
    this.unmerged = undefined
    this.needsSeed = false
    if (this.exist && !this.#isScheduled) this.#bridge.inBackground(this.#schedule())
    return wasShown !== this.#shown?.seed || this.#found.length < before
  }

  #find(): void {
    const { carrier, inbox, membership } = this.#bridge
    // The server refuses a reader's edits anyway.
    const found = membership?.self?.role === 'reader' ? [] : findRivals(inbox, carrier)
    this.#found = found.filter(({ seed }) => !this.#staying.has(seed))
  }

  /** Repeats the edits while no other tab writes, so that only one tab does. */
  async #schedule(): Promise<void> {
    const bridge = this.#bridge
    const { carrier, options, passes } = bridge
    if (!(carrier instanceof Replica)) return
    const { parts } = carrier as Replica<CarrierFields>
    this.#isScheduled = true
    try {
      if (!this.#shown && parts.copy.tabs) await this.#leaveToOthers()
      const log = baseOf(parts.copy.state) ? undefined : (await carrier.unsent()).history
      const isAble = (): boolean => passes.isIdle && bridge.state === 'ready'
      for (let isDone = false; !isDone;) {
        await bridge.until(() => !this.exist || isAble())
        isDone = await exclusively(parts.copy.tabs, () => {
          if (bridge.isClosed || !this.exist || options.context.turn.isOver) return true
          if (!isAble()) return false
          bridge.inBackground(unsend(parts, this.#repeatAll(), log))
          return true
        })
      }
    } finally {
      this.#isScheduled = false
    }
  }

  async #leaveToOthers(): Promise<void> {
    const bridge = this.#bridge
    const { promise, resolve } = Promise.withResolvers<void>()
    const cancel = bridge.options.context.host.setTimer(OTHER_TABS_MS, resolve)
    await bridge.waitFor(promise, () => bridge.isClosed || !this.exist)
    cancel()
  }

  /** Returns the replaced envelopes that have a seed, and that members could read. */
  #repeatAll(): Set<string> {
    const { changed, inbox, intake, outbox, stranded } = this.#bridge
    const readable = new Set<string>()
    outbox.flush()
    this.#find()
    for (let rival = this.#found[0]; rival; rival = this.#found[0]) {
      const stored = partsOf(without(inbox.accepted, this.#found))
      const outcome = repeatRival(this.#bridge, rival, stored)
      if (outcome === 'stays') this.#staying.add(rival.seed)
      else if (outcome !== 'needs-seed' && 'records' in outcome) {
        for (const { id } of rival.envelopes) if (inbox.seeded.has(id) && !inbox.drafts.has(id)) readable.add(id)
        this.replace(rival.envelopes, outcome)
        stranded.noteReplaced(rival.history)
      } else {
        this.needsSeed = outcome === 'needs-seed'
        this.unmerged = outcome === 'needs-seed' ? undefined : outcome
        break
      }
      const shown = this.#shown?.seed
      this.#find()
      this.#shown = this.#found.find(({ seed }) => seed === shown)
      intake.rebuild()
    }
    changed.emit()
    return readable
  }

  replace(envelopes: readonly Opened[], { records, refused }: Repeated): void {
    const bridge = this.#bridge
    const { carrier, dispatch, inbox, outbox, refusals } = bridge
    if (refused.length > 0 && carrier.stash)
      bridge.inBackground(carrier.stash(refused.map((edit) => refusals.seal(edit))))
    for (const { id } of envelopes) inbox.forget(id)
    outbox.write({ kind: 'changes', records }, envelopes, dispatch.draftSealer)
  }
}

function exclusively<T>(tabs: { schedule(task: () => void): void } | undefined, task: () => T): Promise<T> {
  return tabs ? new Promise((resolve) => tabs.schedule(() => resolve(Promise.try(task)))) : Promise.try(task)
}
