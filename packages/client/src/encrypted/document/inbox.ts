/** Tracks what has changed in a carrier, and opens its key log and envelopes. */

import { type ChangeRecord, CoreError, type JsonValue, openSnapshot } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import { randomBytes } from '@noble/hashes/utils.js'
import type { LiveDocEvent } from '../../document/types.ts'
import {
  type CarrierFields,
  carrierSchema,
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

type CarrierDoc = BareDoc<CarrierFields, JsonValue>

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
  decision: Decision | undefined
  state: EncryptionState = 'loading'
  readonly #keyring: Keyring
  readonly #keys: DocumentKeys
  readonly #counts = new Map<Inspected['verdict'], number>()
  readonly #changed = new Set<string>()
  /** The unknown references for which the identity has been checked. */
  readonly #searched = new Set<string | undefined>()
  readonly #snapshots = new Set<string>()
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
    const sender = this.decision?.membership.senderAt(sealer)
    if (sender) this.#set(idOf(text), { id: idOf(text), text, part, sender, verdict: 'accepted' })
  }

  /** Reads the carrier as it is at the call. The result has no effect until it is committed. */
  async read(doc: CarrierDoc): Promise<Reading> {
    const known = this.#isStale ? undefined : this.decision
    const ids = known ? [...this.#changed] : [...this.envelopes.keys(), ...envelopeIds(doc.root)]
    const texts = new Map(ids.map((id) => [id, envelopeAt(doc.root, id)]))
    this.#isStale = false
    this.#changed.clear()
    const decision = known ?? (await this.#decide(doc, [...texts.values()]))
    const open = async ([id, text]: [string, string | undefined]) =>
      [id, text === undefined ? text : await inspect(decision.membership, text, this.envelopes.get(id))] as const
    return { decision, envelopes: new Map(await Promise.all([...texts].map(open))) }
  }

  commit({ decision, envelopes }: Reading): void {
    const isPartial = decision === this.decision
    for (const [id, envelope] of envelopes) {
      this.#set(id, envelope)
      if (envelope?.verdict === 'no-key') this.#search(envelope)
      // A conflict begins and ends with this person's private envelopes.
      const mayBePrivate = envelope ? envelope.verdict === 'no-key' : decision.state === 'conflict'
      if (isPartial && mayBePrivate && decision.state !== 'waiting-for-key') this.invalidate()
    }
    this.decision = decision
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

  async #decide(doc: CarrierDoc, texts: readonly (string | undefined)[]): Promise<Decision> {
    const [salts, records] = [saltsOf(doc.root), keyRecords(doc.root)]
    const isPlain = salts.length === 0 && records.length === 0 && hasPlainFields(doc)
    this.#salt = salts.length > 0 ? undefined : (this.#salt ?? toText(randomBytes(SALT_BYTES)))
    const decide = async (): Promise<Decision> => {
      const held = await this.#keys.read(records, this.#salt ? [this.#salt] : salts, this.#keyring.keys)
      return this.trust.decide(held, doc.incarnation, writtenEpochs(held, texts))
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

/** Whether a new key or contact from another device of this person could make the document readable. */
function mayBeOutdated(
  { state, membership: { head, held } }: Decision,
  texts: readonly (string | undefined)[],
): boolean {
  if (state !== 'ready') return state === 'invited' || state === 'waiting-for-key'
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
