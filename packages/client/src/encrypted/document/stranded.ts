/**
 * Handles the unsent envelopes that depend on edits which the device has discarded or replaced. A page seals an edit
 * before it has read such a change of the carrier, because only sealed edits survive a crash. The edit is then repeated
 * if it was made on a rival seed, and otherwise listed as refused.
 */
import type { ActorId, ChangeRecord, FieldSpecs } from '@joinery/core'
import { mayWrite } from '../../local/may-write.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import { isOfNode } from '../../local/unsent.ts'
import type { CarrierFields } from '../content/carrier.ts'
import { type Inspected, isAccepted, type Opened } from '../content/inspect.ts'
import { lastOf } from '../content/replay.ts'
import type { Keyring } from '../identity/keyring.ts'
import { type Repeated, type RepeatParts, resumeRival } from '../seeds/repeat.ts'
import { partsOf, recordsOf } from './compactor.ts'
import type { Inbox } from './inbox.ts'
import type { Outbox } from './outbox.ts'
import type { Refusals } from './refusals.ts'

interface StrandedParts<S extends FieldSpecs> extends RepeatParts<S> {
  readonly intake: { rebuild(): void }
  readonly rivals: { replace(envelopes: readonly Opened[], repeated: Repeated): void }
  readonly keyring: Keyring
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly refusals: Refusals<S>
  readonly isClosed: boolean
  inBackground(task: Promise<unknown>): void
}

export class Stranded<S extends FieldSpecs> {
  readonly #bridge: StrandedParts<S>
  /** The envelopes that have been set aside. Each stays in the carrier until its entry is stored. */
  readonly #taken = new Set<string>()
  /** The last seed that the carrier has given up, with its edits. */
  #earlier: readonly ChangeRecord[] = []

  constructor(bridge: StrandedParts<S>) {
    this.#bridge = bridge
  }

  /** Called while the inbox still has the envelopes that are `gone`, with which it can describe later edits. */
  noteGone(gone: readonly Opened[], left: readonly Inspected[]): void {
    const { inbox } = this.#bridge
    if (gone.some(({ id }) => inbox.seeded.has(id))) this.noteReplaced(recordsOf(gone))
    else this.#setAside(this.#find(left))
  }

  noteReplaced(records: readonly ChangeRecord[]): void {
    this.#earlier = records
  }

  /** Called when envelopes wait for their dependencies. */
  settle(): void {
    const { inbox, outbox } = this.#bridge
    outbox.flush()
    const stranded = this.#find([...inbox.envelopes.values()])
    if (stranded.length > 0 && !this.#resume(stranded)) this.#setAside(stranded)
  }

  #find(envelopes: readonly Inspected[]): Opened[] {
    const { inbox, options } = this.#bridge
    // The missing edits may be in an envelope that this device cannot open.
    if (envelopes.some(({ verdict }) => verdict === 'no-key' || verdict === 'unsupported')) return []
    const isOwn = ({ id }: Inspected): boolean => inbox.unsent.has(id) && inbox.envelopes.has(id)
    const stranded = strandedIn(envelopes, isOwn, options.context.nodeId)
    return stranded.filter(isAccepted).filter(({ id }) => !this.#taken.has(id))
  }

  /** Returns false unless the edits continue a rival seed, and could be repeated like the earlier ones. */
  #resume(stranded: readonly Opened[]): boolean {
    const { inbox, intake, rivals } = this.#bridge
    const stored = partsOf(inbox.accepted.filter((envelope) => !stranded.includes(envelope)))
    const repeated = resumeRival(this.#bridge, this.#earlier, { later: recordsOf(stranded), stored })
    if (!repeated) return false
    rivals.replace(stranded, repeated)
    intake.rebuild()
    return true
  }

  #setAside(stranded: readonly Opened[]): void {
    const { carrier, keyring, refusals } = this.#bridge
    const ids = stranded.map(({ id }) => id)
    if (!ids[0] || !carrier.stash || !keyring.device) return
    for (const id of ids) this.#taken.add(id)
    this.#bridge.inBackground(carrier.stash([refusals.sealEnvelopes(ids[0], ids)]).then(() => this.#remove(ids)))
  }

  #remove(ids: readonly string[]): void {
    const { carrier, isClosed, outbox } = this.#bridge
    if (!isClosed && (!carrier.access || mayWrite(carrier.access))) outbox.remove(ids.map((id) => ({ id })))
  }
}

function strandedIn(
  envelopes: readonly Inspected[],
  isOwn: (envelope: Inspected) => boolean,
  node: string,
): Inspected[] {
  const changes = new Set<string>()
  const compacted = new Map<ActorId, number>()
  const ends = ({ part }: Inspected): string[] =>
    part && part.kind !== 'snapshot' ? part.records.map(({ header }) => `${lastOf(header)}@${header.actor}`) : []
  for (const envelope of envelopes) {
    for (const end of ends(envelope)) changes.add(end)
    for (const [actor, last] of envelope.part?.kind === 'snapshot' ? envelope.part.version.entries() : [])
      compacted.set(actor, Math.max(last, compacted.get(actor) ?? 0))
  }
  const isMissing = (actor: ActorId, counter: number): boolean =>
    isOfNode(actor, node) && counter > (compacted.get(actor) ?? 0) && !changes.has(`${counter}@${actor}`)
  const isStranded = ({ part }: Inspected): boolean =>
    part?.kind === 'changes' &&
    part.records.some(
      ({ header: { actor, first, deps } }) =>
        isMissing(actor, first - 1) || deps.some((dep) => isMissing(dep.actor, dep.counter)),
    )
  const stranded = new Set<Inspected>()
  for (let count = -1; count < stranded.size;) {
    count = stranded.size
    for (const envelope of envelopes) {
      if (stranded.has(envelope) || !isOwn(envelope) || !isStranded(envelope)) continue
      stranded.add(envelope)
      for (const end of ends(envelope)) changes.delete(end)
    }
  }
  return [...stranded]
}
