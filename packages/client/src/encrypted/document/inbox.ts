/** Tracks what has changed in a carrier, and opens its key log and envelopes. */

import { type ChangeRecord, CoreError, isSeedActor, type JsonValue, openSnapshot, replicaOf } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import { randomBytes } from '@noble/hashes/utils.js'
import type { LocalChange } from '../../local/pending-changes.ts'
import type { LiveDocEvent } from '../../local/types.ts'
import {
  type CarrierFields,
  carrierSchema,
  ENVELOPES,
  envelopeAt,
  envelopeIds,
  envelopeIdsIn,
  idOf,
  KEYS,
  keyRecords,
  SALTS,
  saltsOf,
} from '../content/carrier.ts'
import { readHeader, type Sealer } from '../content/envelope.ts'
import { type Inspected, inspect, isAccepted, type Opened } from '../content/inspect.ts'
import type { Part } from '../content/parts.ts'
import { toText } from '../crypto/base64url.ts'
import type { Keyring } from '../identity/keyring.ts'
import { DocumentKeys, writtenEpochs } from '../keys/document-keys.ts'
import { type Decision, Trust } from '../keys/trust.ts'
import type { EncryptionState } from '../types.ts'
import { addedBy } from '../unconfirmed/additions.ts'

type CarrierDoc = BareDoc<CarrierFields, JsonValue>
/** The texts of envelopes by id. Undefined for those that are gone. */
type Texts = ReadonlyMap<string, string | undefined>

/** The result of one pass over the carrier. */
export interface Reading {
  readonly decision: Decision
  /** The envelopes that have changed, by id. Undefined for those that are gone. */
  readonly envelopes: ReadonlyMap<string, Inspected | undefined>
}

const SALT_BYTES = 18

export class Inbox {
  readonly trust: Trust
  readonly envelopes: Map<string, Inspected> = new Map()
  /** The ids of the envelopes that this device has sealed since it opened the document, or had not sent by then. */
  readonly own: Set<string> = new Set()
  /** Those of `own` that the server may lack. */
  readonly unsent: Set<string> = new Set()
  /** Those of `unsent` that are under the person's own key, although the document has a key log. */
  readonly drafts: Set<string> = new Set()
  /** The accepted envelopes that have the change of a seed. */
  readonly seeded: Set<string> = new Set()
  decision: Decision | undefined
  state: EncryptionState = 'loading'
  readonly #keyring: Keyring
  readonly #keys: DocumentKeys
  readonly #counts = new Map<Inspected['verdict'], number>()
  readonly #changed = new Set<string>()
  /** The unknown references for which the identity has been checked. */
  readonly #searched = new Set<string | undefined>()
  readonly #snapshots = new Set<string>()
  /** The pending changes whose envelopes are in `own`. */
  readonly #noted = new WeakSet<Uint8Array>()
  /** The length of the key log for which the identity was last checked before deciding. */
  #caughtUpAt: number | undefined
  #isStale = true
  /** The salt for a carrier that has none yet. */
  #salt: string | undefined

  constructor(keyring: Keyring, document: string) {
    this.#keyring = keyring
    this.#keys = new DocumentKeys(document)
    this.trust = new Trust(keyring, document)
  }

  get hasNews(): boolean {
    return this.#isStale || this.#changed.size > 0
  }

  get accepted(): Opened[] {
    return [...this.envelopes.values()].filter(isAccepted)
  }

  /** Returns the changes in these envelopes, except for packed ones. */
  editsIn(ids: Iterable<string>): ChangeRecord[] {
    const parts = [...ids].map((id) => this.envelopes.get(id)?.part)
    return parts.flatMap((part) => (part?.kind === 'changes' ? part.records : []))
  }

  /** Returns the envelopes that were read, and that a carrier lacks. */
  missingIn({ root }: CarrierDoc): Inspected[] {
    return [...this.envelopes.values().filter(({ id, text }) => envelopeAt(root, id) !== text)]
  }

  count(verdict: Inspected['verdict']): number {
    return this.#counts.get(verdict) ?? 0
  }

  /** Makes the next pass read everything again. */
  invalidate(): void {
    this.#isStale = true
  }

  note({ origin, patches }: LiveDocEvent): void {
    const hasKeys = patches.some(({ path: [field] }) => field === KEYS || field === SALTS)
    if (origin === 'reset' || hasKeys || this.envelopes.size === 0) this.invalidate()
    for (const id of envelopeIdsIn(patches)) this.#changed.add(id)
  }

  /** Records an envelope made on this device, so that it need not be decrypted. */
  noteOwn(text: string, part: Part, sealer: Sealer): void {
    const [id, membership] = [idOf(text), this.decision?.membership]
    const sender = membership?.senderAt(sealer) ?? membership?.draftSenderAt(sealer)
    this.own.add(id)
    this.unsent.add(id)
    if (sender === undefined || this.decision === undefined) return
    this.#set(id, { id, text, part, sender, verdict: 'accepted' })
    if (isDraft(this.decision, text)) this.drafts.add(id)
  }

  /** Called when an envelope of this device is being replaced or removed. */
  disown(id: string): void {
    for (const ids of [this.own, this.unsent, this.drafts]) ids.delete(id)
  }

  /** Like `disown`, and does not wait for the next pass to drop the envelope. */
  forget(id: string): void {
    this.disown(id)
    this.#set(id, undefined)
  }

  /** Called when the server has stored everything. Returns whether that has made the document a private one. */
  noteSaved(): boolean {
    const isPrivate = this.unsent.size > 0 && this.decision?.membership.held.log.nodes.length === 0
    this.unsent.clear()
    // A tab or release that does not hold drafts back has sent them.
    if (this.drafts.size > 0) this.invalidate()
    if (this.decision?.isPostponed) this.invalidate()
    this.drafts.clear()
    return isPrivate && this.trust.notePrivate()
  }

  /**
   * Reads the carrier as it is at the call. The result has no effect until it is committed.
   * @param pending the carrier's changes that the server has not stored.
   */
  async read(doc: CarrierDoc, pending: readonly LocalChange[]): Promise<Reading> {
    const known = this.#isStale ? undefined : this.decision
    const ids = known ? [...this.#changed] : [...this.envelopes.keys(), ...envelopeIds(doc.root)]
    const texts = new Map(ids.map((id) => [id, envelopeAt(doc.root, id)]))
    this.#isStale = false
    this.#changed.clear()
    if (known === undefined || ids.some((id) => !this.own.has(id))) this.#noteUnsent(doc, pending)
    const decision = known ?? (await this.#decide(doc, texts, new Set(addedBy(doc, pending))))
    const open = async ([id, text]: [string, string | undefined]) => {
      const hints = { earlier: this.envelopes.get(id), isOwn: this.own.has(id) }
      return [id, text === undefined ? text : await inspect(decision.membership, text, hints)] as const
    }
    return { decision, envelopes: new Map(await Promise.all([...texts].map(open))) }
  }

  /** Finds the envelopes of other tabs and earlier runs. Provisional changes are those of other devices. */
  #noteUnsent(doc: CarrierDoc, pending: readonly LocalChange[]): void {
    const { nodeId } = this.#keyring.options.context
    const unread = pending.filter(({ actor, bytes }) => replicaOf(actor) === nodeId && !this.#noted.has(bytes))
    for (const { bytes } of unread) this.#noted.add(bytes)
    for (const id of addedBy(doc, unread).filter((each) => doc.root[ENVELOPES].has(each))) {
      this.own.add(id)
      this.unsent.add(id)
    }
  }

  commit({ decision, envelopes }: Reading): void {
    const isPartial = decision === this.decision
    for (const [id, envelope] of envelopes) {
      this.#set(id, envelope)
      if (envelope === undefined) this.disown(id)
      if (envelope?.verdict === 'no-key') this.#search(envelope)
      // A conflict begins and ends with this person's private envelopes.
      const mayBePrivate = envelope ? envelope.verdict === 'no-key' : decision.state === 'conflict'
      if (isPartial && mayBePrivate && decision.state !== 'waiting-for-key') this.invalidate()
    }
    this.decision = decision
    if (!isPartial) this.drafts.clear()
    for (const id of isPartial ? envelopes.keys() : this.unsent) {
      if (this.unsent.has(id) && isDraft(decision, this.envelopes.get(id)?.text)) this.drafts.add(id)
    }
    this.state = decision.state === 'ready' && this.#lacksContent(decision) ? 'waiting-for-key' : decision.state
  }

  #set(id: string, envelope: Inspected | undefined): void {
    const before = this.envelopes.get(id)
    if (before) this.#counts.set(before.verdict, this.count(before.verdict) - 1)
    if (envelope) this.#counts.set(envelope.verdict, this.count(envelope.verdict) + 1)
    if (envelope) this.envelopes.set(id, envelope)
    else this.envelopes.delete(id)
    if (envelope?.verdict === 'accepted' && envelope.part.kind === 'snapshot') this.#snapshots.add(id)
    else this.#snapshots.delete(id)
    if (envelope?.verdict === 'accepted' && hasSeed(envelope.part)) this.seeded.add(id)
    else this.seeded.delete(id)
  }

  /** Whether the document has content, but none that this person can start from. */
  #lacksContent({ membership }: Decision): boolean {
    if (!membership.head) return this.count('no-key') > 0 && this.count('accepted') === 0
    return this.count('withheld') > 0 && this.#snapshots.size === 0
  }

  /** Checks the identity once, because another device may have replaced the person's key. */
  #search({ text }: Inspected): void {
    const reference = readHeader(text)?.reference
    if (!this.#searched.has(reference)) this.#keyring.check()
    this.#searched.add(reference)
  }

  async #decide(doc: CarrierDoc, all: Texts, pending: ReadonlySet<string>): Promise<Decision> {
    const textsOf = (isWanted: (id: string) => boolean) =>
      [...all].flatMap(([id, text]) => (isWanted(id) ? [text] : []))
    const [texts, unsent] = [textsOf((id) => !pending.has(id)), textsOf((id) => pending.has(id) && this.own.has(id))]
    const [salts, records] = [saltsOf(doc.root), keyRecords(doc.root)]
    const isPlain = salts.length === 0 && records.length === 0 && hasPlainFields(doc)
    this.#salt = salts.length > 0 ? undefined : (this.#salt ?? toText(randomBytes(SALT_BYTES)))
    const decide = async (): Promise<Decision> => {
      const held = await this.#keys.read(records, this.#salt ? [this.#salt] : salts, this.#keyring.keys)
      return this.trust.decide(held, doc.incarnation, {
        stored: writtenEpochs(held, texts),
        unsent: writtenEpochs(held, unsent),
        isSending: unsent.length > 0,
      })
    }
    let decision = await decide()
    // A document that is being edited must notice a removal at once, so it does not wait for the server.
    if (this.state !== 'ready' && this.#caughtUpAt !== records.length && mayBeOutdated(decision, texts)) {
      this.#caughtUpAt = records.length
      await this.#keyring.catchUp()
      decision = await decide()
    }
    return isPlain ? { ...decision, state: 'not-encrypted' } : decision
  }
}

const hasSeed = (part: Part): boolean =>
  part.kind === 'changes' && part.records.some(({ header }) => isSeedActor(header.actor))

/** Whether an envelope is under a key of the person that the document's key log does not include. */
function isDraft({ membership, offer }: Decision, text = ''): boolean {
  const header = readHeader(text)
  const { held, head } = membership
  if (header === undefined || held.log.nodes.length === 0) return false
  // Without an entry to follow, the device cannot tell which of its keys the log includes.
  if (!head && !offer) return membership.senderAt(header) !== undefined
  return (offer?.membership ?? membership).draftSenderAt(header) !== undefined
}

/** Whether a new key or contact from another device of this person could make the document readable. */
function mayBeOutdated(
  { state, membership: { head, held } }: Decision,
  texts: readonly (string | undefined)[],
): boolean {
  if (state !== 'ready') return state === 'invited' || state === 'conflict' || state === 'waiting-for-key'
  return !head && texts.some(Boolean) && writtenEpochs(held, texts).length === 0
}

function hasPlainFields(doc: CarrierDoc): boolean {
  try {
    return openSnapshot(doc.snapshot()).fields.some(({ name }) => !Object.hasOwn(carrierSchema.fields, name))
  } catch (error) {
    // A document has no snapshot if it contains types that a carrier lacks.
    if (error instanceof CoreError) return true
    throw error
  }
}
