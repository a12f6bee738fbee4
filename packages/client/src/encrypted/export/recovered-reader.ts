/** Reads stored documents with a recovery code, without a client. It verifies them as a new device would. */
import { CoreError, Doc, type JsonValue } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { type Carrier, carrierSchema, envelopeAt, envelopeIds, keyRecords, saltsOf } from '../content/carrier.ts'
import { inspect, isAccepted } from '../content/inspect.ts'
import type { Part } from '../content/parts.ts'
import { includesPart, replay } from '../content/replay.ts'
import { MESSAGES } from '../document/status.ts'
import type { Listing } from '../identity/directory.ts'
import { readIdentities, recoveryKeyOf, unlock } from '../identity/identity-log.ts'
import type { Keyring } from '../identity/keyring.ts'
import { continues, pinOf } from '../identity/pins.ts'
import { DocumentKeys, writtenEpochs } from '../keys/document-keys.ts'
import { headsOf } from '../keys/key-log.ts'
import { Membership } from '../keys/membership.ts'

/** The result for one document. It has neither a value nor problems if the person has no key for it. */
export interface Decrypted {
  /** As much of the document as could be read. */
  readonly value?: JsonValue
  /** The document behind `value`, unless it is empty. */
  readonly doc?: Doc
  /** Why the value is missing, incomplete or not to be trusted. */
  readonly problems: readonly string[]
}

/** Decrypts the stored form of a document. */
export type RecoveredReader = (id: string, carrier: Doc) => Promise<Decrypted>

interface Person extends Pick<Keyring, 'listing' | 'keys'> {
  readonly listingOf: (who: string) => Promise<Listing>
}

/** Returns undefined if `code` is not the person's recovery code. */
export async function recoveredReader(
  who: string,
  code: string,
  entriesOf: (who: string) => Promise<readonly string[]>,
): Promise<RecoveredReader | undefined> {
  const known = new Map<string, Promise<Listing>>()
  function listingOf(name: string): Promise<Listing> {
    const found =
      known.get(name) ?? entriesOf(name).then(async (list) => ({ list, identities: await readIdentities(name, list) }))
    known.set(name, found)
    return found
  }
  const listing = await listingOf(who)
  const keys = (await Promise.all(listing.identities.map((each) => unlock(each, recoveryKeyOf(code))))).flat()
  if (keys.length === 0) return undefined
  return (id, carrier) =>
    decrypt({ listing, keys, listingOf }, id, carrier).catch((error: unknown) => {
      if (error instanceof CoreError) return { problems: [`${MESSAGES.unusable} (${error.code})`] }
      throw error
    })
}

async function decrypt(person: Person, id: string, carrier: Doc): Promise<Decrypted> {
  const fields = Object.entries(carrierSchema.fields).map(([name, spec]) => [
    name,
    carrier.field<Carrier[keyof Carrier]>(name, spec),
  ])
  const root = Object.fromEntries(fields) as Carrier
  const held = await new DocumentKeys(id).read(keyRecords(root), saltsOf(root), person.keys)
  const [head, rival] = headsOf(held.log)
  if (rival) return { problems: ['the key log is forked'] }
  const membership = new Membership(held, head)
  const texts = envelopeIds(root).map((each) => envelopeAt(root, each) ?? '')
  const envelopes = await Promise.all(texts.map((text) => inspect(membership, text)))
  const verdicts = new Set(envelopes.map(({ verdict }) => verdict))
  if (verdicts.has('unsupported')) return { problems: ['it has a newer format: update Joinery'] }
  const problems = held.log.rejected > 0 ? [MESSAGES['bad-key-entry']] : []
  if (writtenEpochs(held, texts).some((epoch) => membership.outside.has(epoch)))
    problems.push('it has private edits that conflict with its key log')
  if (!membership.self && envelopes.every(({ verdict }) => verdict === 'no-key')) return { problems }
  for (const code of ['invalid', 'unauthorized', 'no-key'] as const)
    if (verdicts.has(code)) problems.push(MESSAGES[code])
  if (!(await isVouchedFor(person, membership)))
    problems.push('it was shared by somebody who is not a confirmed contact')
  const parts = envelopes.filter(isAccepted).map(({ part }) => part)
  const lacksStart = verdicts.has('withheld') && !parts.some(({ kind }) => kind === 'snapshot')
  return contentOf(parts, lacksStart ? [...problems, MESSAGES['no-key']] : problems)
}

function contentOf(parts: readonly Part[], found: readonly string[]): Decrypted {
  const { steps, known } = replay(parts)
  const problems = parts.every((part) => includesPart(known, part)) ? found : [...found, MESSAGES.missing]
  if (steps.length === 0) return { problems, ...(problems.length === 0 && { value: {} }) }
  const content = steps.map(({ bytes }) => bytes)
  const doc = Doc.load(content, { actor: newActor('reader') })
  return { problems, doc, value: doc.toJSON() }
}

/** Whether the person or one of their contacts has signed the key log. Anybody could have invented another one. */
async function isVouchedFor(person: Person, membership: Membership): Promise<boolean> {
  for (const { signer } of membership.chain) {
    if (membership.pairOf(signer)) return true
    const pin = pinOf(person, membership.names.get(signer.id) ?? '')
    const identities = pin?.isConfirmed ? (await person.listingOf(pin.who)).identities : []
    if (identities.some((each) => continues(each, pin) && continues(each, signer))) return true
  }
  return membership.head === undefined
}
