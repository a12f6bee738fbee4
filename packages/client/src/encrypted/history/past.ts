/** Decrypts a document at an earlier version, and replays later entries of the carrier's history on it. */
import { type ChangeHeader, type FieldSpecs, HybridClock, type Patch } from '@joinery/core'
import { BareDoc, loadBareDoc, readableSnapshot } from '@joinery/core/internal'
import {
  type CarrierFields,
  carrierSchema,
  ENVELOPES,
  envelopeAt,
  envelopeIds,
  envelopeIdsIn,
  KEYS,
} from '../content/carrier.ts'
import { type Inspected, inspect, type Opened } from '../content/inspect.ts'
import type { Part } from '../content/parts.ts'
import { includesPart } from '../content/replay.ts'
import type { Bridge } from '../document/bridge.ts'
import { Plaintext } from '../document/plaintext.ts'
import { REASONS } from '../document/status.ts'
import { fail } from '../errors.ts'
import type { Membership } from '../keys/membership.ts'

export interface Replica {
  readonly loaded: Promise<void>
  readonly bridge: Bridge<FieldSpecs>
}

/** A decrypted change, with the person who signed it. */
export interface Edit {
  readonly who: string | undefined
  readonly header: ChangeHeader
  readonly patches: readonly Patch[]
}

/** The author's role at that time decides, because a removal vouches only for envelopes that were not yet compacted. */
const counts = (envelope: Inspected): envelope is Opened => envelope.part !== undefined && envelope.sender.couldWrite

export class Past {
  readonly #bridge: Bridge<FieldSpecs>
  readonly #membership: Membership
  readonly #carrier: BareDoc<CarrierFields>
  readonly #plaintext: Plaintext<FieldSpecs>
  readonly #envelopes: Inspected[] = []
  readonly #authors = new Map<Part, string | undefined>()
  readonly #edits: Edit[] = []
  /** Whether an envelope of a former writer was left out. */
  #hasRejected = false

  /**
   * @param bytes a snapshot of the carrier, or undefined for the time before its first version.
   * @param isCopy whether it is to be merged. It then lacks the edits of former writers that the document lacks.
   */
  static async load({ loaded, bridge }: Replica, bytes: Uint8Array | undefined, isCopy = false): Promise<Past> {
    await loaded
    await bridge.read()
    const past = new Past(bridge, bytes)
    past.#plaintext.rebuild(await past.#open(envelopeIds(past.#carrier.root), isCopy), undefined, undefined)
    return past
  }

  private constructor(bridge: Bridge<FieldSpecs>, bytes: Uint8Array | undefined) {
    const { state, membership, options } = bridge
    if (state !== 'ready' || !membership) fail('ENCRYPTION_STATE', REASONS[state] ?? 'the document cannot be read')
    this.#bridge = bridge
    this.#membership = membership
    const settings = {
      schema: carrierSchema,
      actor: { id: options.context.drawActorId(), clock: new HybridClock(() => 0) },
    }
    this.#carrier = bytes ? loadBareDoc(bytes, settings) : new BareDoc({ ...settings, incarnation: 'past' })
    this.#plaintext = new Plaintext(options, ({ header, patches }, source) => {
      if (header && source?.kind === 'changes') this.#edits.push({ who: this.#authors.get(source), header, patches })
    })
  }

  /** Applies the patches of one entry of the carrier's history. Packs and snapshots yield no edits. */
  async advance(patches: readonly Patch[]): Promise<Edit[]> {
    const added = patches.filter((patch) => patch.type === 'set').filter(({ path }) => path[0] === ENVELOPES)
    for (const { path, value } of added) {
      if (typeof value === 'string') this.#carrier.change((root) => root[ENVELOPES].setLww(`${path[1]}`, value))
    }
    for (const part of await this.#open([...new Set(envelopeIdsIn(added))])) this.#plaintext.apply([part])
    return this.#edits.splice(0)
  }

  /** Returns the decrypted document, for reading. Throws `ENCRYPTION_NO_HISTORY` rather than return a part of it. */
  snapshot(): Uint8Array {
    const { doc, isBlank, waiting } = this.#plaintext
    if (this.#isWithheld()) fail('ENCRYPTION_NO_HISTORY', 'this version is from before you were given the key')
    const known = this.#bridge.carrier.doc.root[KEYS]
    if (!this.#carrier.root[KEYS].keys().every((key) => known.has(key)))
      fail('ENCRYPTION_NO_HISTORY', 'the keys of this version have not reached this device yet')
    if (!this.#hasRejected && (waiting.length > 0 || (isBlank && this.#envelopes.length > 0)))
      fail('ENCRYPTION_NO_HISTORY', 'this version has content that is missing, damaged or under an unknown key')
    return readableSnapshot(doc)
  }

  /** Whether content is withheld that no snapshot of a later epoch replaces. */
  #isWithheld(): boolean {
    const epochs = this.#membership.chain.map(({ entry }) => entry.epoch)
    const rankOf = ({ sender }: Inspected): number => epochs.indexOf(sender?.epoch ?? '')
    const snapshots = this.#envelopes.filter((each) => counts(each) && each.part.kind === 'snapshot')
    const latest = Math.max(...snapshots.map(rankOf))
    return this.#envelopes.some((each) => each.verdict === 'withheld' && rankOf(each) >= latest)
  }

  async #open(ids: readonly string[], isCopy = false): Promise<Part[]> {
    const [{ inbox, keyring, plaintext }, membership] = [this.#bridge, this.#membership]
    const opening = ids.flatMap((id) => {
      const text = envelopeAt(this.#carrier.root, id)
      return text === undefined ? [] : inspect(membership, text, { earlier: inbox.envelopes.get(id) })
    })
    const parts: Part[] = []
    for (const envelope of await Promise.all(opening)) {
      this.#envelopes.push(envelope)
      if (!counts(envelope)) continue
      if (isCopy && envelope.verdict === 'unauthorized' && !includesPart(plaintext.known, envelope.part)) {
        this.#hasRejected = true
        continue
      }
      this.#authors.set(envelope.part, membership.head ? membership.nameOf(envelope.sender) : keyring.device?.who)
      parts.push(envelope.part)
    }
    return parts
  }
}
