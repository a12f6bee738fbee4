/** Creates the entries of an identity. */
import { randomBytes } from '@noble/hashes/utils.js'
import { toText } from '../crypto/base64url.ts'
import { KeyPair, wrap } from '../crypto/key-pair.ts'
import { signRecord } from '../crypto/signed.ts'
import { KEY_BYTES, label, sealJson } from '../crypto/symmetric.ts'
import {
  ENTRY,
  holdersAfter,
  type Identity,
  type IdentityChange,
  type IdentityEntry,
  type PersonKey,
  type Wrap,
} from './identity-log.ts'

export interface Author {
  readonly signer: KeyPair
  /** The person's keys, the current one last. */
  readonly keys: readonly KeyPair[]
  /** The ids of the pins that a new key takes over. */
  readonly pins?: readonly string[]
  /** The date of a holder that is added for the first time. */
  readonly nowMs?: number
}

/** An entry that still has to be signed. */
interface Draft extends IdentityChange {
  readonly signer: KeyPair
  /** The person's key after the entry. */
  readonly pair: KeyPair
  /** Set if the entry introduces `pair`. */
  readonly key?: Omit<PersonKey, 'signature'> | undefined
  /** The holders that get no key. */
  readonly excluded: readonly string[]
}

/** Creates the entry after `before`, or the first entry of a new identity. All but an addition replace the key. */
export async function nextIdentityEntry(
  who: string,
  before: Identity | undefined,
  change: IdentityChange,
  { signer, keys, pins, nowMs }: Author,
): Promise<string> {
  const { remove } = change
  const add = change.add && { addedAtMs: nowMs, ...change.add }
  const excluded = before?.departed.filter((sign) => sign !== add?.sign) ?? []
  const kept = before && add && remove === undefined ? keys.at(-1) : undefined
  if (kept) return signEntry(who, before, { add, signer, pair: kept, excluded })
  const pair = new KeyPair(randomBytes(KEY_BYTES))
  const seeds = keys.map(({ seed }) => toText(seed))
  const sealed = {
    earlier: sealJson(pair.seed, 'earlier', seeds),
    contacts: pins && sealJson(pair.seed, 'contacts', pins),
  }
  return signEntry(who, before, {
    add,
    remove,
    signer,
    pair,
    key: { ...(await pair.publicKeys()), ...sealed },
    excluded,
  })
}

export async function signEntry(who: string, before: Identity | undefined, draft: Draft): Promise<string> {
  const { add, remove, signer, pair, excluded } = draft
  const [previous, by] = [before?.head ?? '', signer.sign]
  const key = draft.key && {
    ...draft.key,
    signature: toText(pair.signature(label('possession', who, previous, by, draft.key.kem))),
  }
  const wraps: Wrap[] = []
  for (const holder of holdersAfter(key ? before : undefined, draft)) {
    if (excluded.includes(holder.sign)) continue
    wraps.push({ to: holder.sign, data: await wrap(pair.seed, holder, label('person key', who, pair.sign)) })
  }
  const entry: IdentityEntry = { previous, by, add, remove, key, wraps }
  return ENTRY + signRecord(signer, label('identity', who), entry)
}
