/**
 * An identity is a signed chain of entries that add and remove holders: devices and a recovery code. Each holder can
 * unwrap the person's key, which is replaced whenever a holder is removed. Documents know only the person's key.
 */
import { encodeUtf8 } from '@joinery/core'
import { randomBytes } from '@noble/hashes/utils.js'
import { toBytes, toText } from '../crypto/base64url.ts'
import { formatCode, normalizeCode } from '../crypto/codes.ts'
import { isKemKey, KeyPair, type PublicKeys, verify, wrap } from '../crypto/key-pair.ts'
import { arrayOf, isText, oneOf, optional, shape } from '../crypto/shapes.ts'
import { hashOfRecord, isSignedBy, parseRecord, signRecord } from '../crypto/signed.ts'
import { derive, KEY_BYTES, label, openJson, sealJson } from '../crypto/symmetric.ts'

export interface Holder extends PublicKeys {
  readonly kind: 'device' | 'recovery'
  readonly name: string
  /** Shows the holder that whoever added it knew its approval code, so that the server cannot invent the identity. */
  readonly proof: string
}

interface PersonKey extends PublicKeys {
  /** The seeds of the person's earlier keys, encrypted under this one. */
  readonly earlier: string
  /** The ids of the pins that this key takes over, encrypted. An entry is valid whatever this holds. */
  readonly contacts?: unknown
  /** Made with this key, so that nobody can claim another person's key and be mistaken for them. */
  readonly signature: string
}

interface IdentityEntry {
  readonly previous: string
  readonly by: string
  readonly add?: Holder | undefined
  readonly remove?: string | undefined
  readonly key?: PersonKey | undefined
  readonly wraps: readonly Wrap[]
}

export interface Wrap {
  readonly to: string
  readonly data: string
}

export interface Identity {
  readonly who: string
  /** The hash of the first entry. */
  readonly root: string
  /** The hash of the last entry. */
  readonly head: string
  /** The device that signed the first entry. */
  readonly founder: string
  readonly holders: readonly Holder[]
  /** All holders that were ever added. */
  readonly added: readonly Holder[]
  readonly key: PersonKey
  /** The person's public signing keys, oldest first. */
  readonly generations: readonly string[]
  /** The current key, wrapped for each holder. */
  readonly wraps: readonly Wrap[]
}

const PREFIX = 'entry:'
const APPROVAL_CODE_LENGTH = 24

const isEntry = shape({
  previous: isText,
  by: isText,
  add: optional(shape({ kind: oneOf('device', 'recovery'), name: isText, sign: isText, kem: isKemKey, proof: isText })),
  remove: optional(isText),
  key: optional(shape({ sign: isText, kem: isKemKey, earlier: isText, signature: isText })),
  wraps: arrayOf(shape({ to: isText, data: isText })),
})

/** Returns the identities in a person's list, the current one last. Invalid entries have no effect. */
export async function readIdentities(who: string, list: readonly string[]): Promise<Identity[]> {
  const byHead = new Map<string, Identity>()
  const seen = new Set<string>()
  for (const record of itemsOf(PREFIX, list)) {
    const entry = parseRecord<IdentityEntry>(record, isEntry)
    const next = entry && extend(who, byHead.get(entry.previous), entry, hashOfRecord(record))
    if (!next || seen.has(next.head) || !(await isAuthentic(who, entry, record))) continue
    seen.add(next.head)
    byHead.delete(entry.previous)
    byHead.set(next.head, next)
  }
  return [...byHead.values()]
}

async function isAuthentic(who: string, { previous, by, key }: IdentityEntry, record: string): Promise<boolean> {
  if (key && !(await verify(key.sign, label('possession', who, previous, by, key.kem), toBytes(key.signature))))
    return false
  return isSignedBy(by, label('identity', who), record)
}

/** Returns the items of one kind in a person's list, without their prefix. */
export function itemsOf(prefix: string, list: readonly string[]): string[] {
  return list.filter((item) => item.startsWith(prefix)).map((item) => item.slice(prefix.length))
}

function extend(who: string, before: Identity | undefined, entry: IdentityEntry, head: string): Identity | undefined {
  const { previous, by, add, remove, key, wraps } = entry
  if (before === undefined) {
    if (previous !== '' || add?.sign !== by || key === undefined) return undefined
    return { who, root: head, head, founder: by, holders: [add], added: [add], key, generations: [key.sign], wraps }
  }
  if (!before.holders.some(({ sign }) => sign === by) || (remove !== undefined && key === undefined)) return undefined
  const [holders, added] = [holdersAfter(before, entry), before.added.concat(add ?? [])]
  // Either would let a stolen device leave a key behind that the list of devices does not show.
  if (added.some(({ sign, kem }) => sign === add?.sign && kem !== add.kem)) return undefined
  if (holders.filter(({ kind }) => kind === 'recovery').length > 1) return undefined
  const keys = key
    ? { key, generations: [...before.generations, key.sign], wraps }
    : { wraps: [...wraps, ...before.wraps] }
  return { ...before, head, holders, added, ...keys }
}

function holdersAfter(before: Identity | undefined, { add, remove }: IdentityChange): Holder[] {
  const kept = before?.holders.filter(({ sign }) => sign !== remove && sign !== add?.sign) ?? []
  return add ? [...kept, add] : kept
}

export type IdentityChange = Pick<IdentityEntry, 'add' | 'remove'>

interface Author {
  readonly signer: KeyPair
  /** The person's keys, the current one last. */
  readonly keys: readonly KeyPair[]
  /** The ids of the pins that a new key takes over. */
  readonly pins?: readonly string[]
}

/** Creates the entry after `before`, or the first entry of a new identity. */
export async function nextIdentityEntry(
  who: string,
  before: Identity | undefined,
  change: IdentityChange,
  { signer, keys, pins }: Author,
): Promise<string> {
  const kept = before && change.remove === undefined ? keys.at(-1) : undefined
  const pair = kept ?? new KeyPair(randomBytes(KEY_BYTES))
  const seeds = keys.map(({ seed }) => toText(seed))
  const [previous, { sign, kem }] = [before?.head ?? '', await pair.publicKeys()]
  const signature = toText(pair.signature(label('possession', who, previous, signer.sign, kem)))
  const contacts = pins && sealJson(pair.seed, 'contacts', pins)
  const key = kept ? undefined : { sign, kem, earlier: sealJson(pair.seed, 'earlier', seeds), contacts, signature }
  const wraps: Wrap[] = []
  for (const holder of holdersAfter(kept ? undefined : before, change)) {
    wraps.push({ to: holder.sign, data: await wrap(pair.seed, holder, label('person key', who, pair.sign)) })
  }
  const entry: IdentityEntry = { previous, by: signer.sign, ...change, key, wraps }
  return PREFIX + signRecord(signer, label('identity', who), entry)
}

/** Returns the person's keys, the current one last, or none if `holder` does not belong to the identity. */
export async function unlock(identity: Identity, holder: KeyPair): Promise<KeyPair[]> {
  const { who, root, founder, holders, key, wraps } = identity
  const proof = holders.find(({ sign }) => sign === holder.sign)?.proof
  if (founder !== holder.sign && proof !== proofOf(approvalCodeOf(holder, root), root)) return []
  const wrapped = wraps.find(({ to }) => to === holder.sign)
  const seed = wrapped && (await holder.unwrap(wrapped.data, label('person key', who, key.sign)))
  const current = seed && new KeyPair(seed)
  if (current?.sign !== key.sign) return []
  return [...earlierSeeds(current, key).map((text) => new KeyPair(toBytes(text))), current]
}

export function earlierSeeds({ seed }: KeyPair, { earlier }: PersonKey): string[] {
  return openJson<string[]>(seed, 'earlier', earlier, arrayOf(isText)) ?? []
}

/** An identity, and the result of `unlock`. */
interface Unlocked {
  readonly identity: Identity
  readonly keys: readonly KeyPair[]
}

/** Returns whether `a` has taken over from `b` in a reset or recovery. Only its keys show that, not its position. */
export function supersedes(a: Unlocked, b: Unlocked): boolean {
  const inherits = (heir: Unlocked, signs: readonly string[]) => heir.keys.some(({ sign }) => signs.includes(sign))
  if (a === b) return false
  return inherits(a, inherits(b, a.identity.generations) ? [b.identity.key.sign] : b.identity.generations)
}

/** The code is valid for one identity, so whoever has seen it cannot move the device to another. */
export function approvalCodeOf(holder: KeyPair, root: string): string {
  return formatCode(derive(holder.seed, 'approval code', root).subarray(0, APPROVAL_CODE_LENGTH))
}

/** Authenticates `subject` with an approval code. */
export function proofOf(code: string, ...subject: string[]): string {
  return toText(derive(encodeUtf8(normalizeCode(code)), 'proof', ...subject))
}

export async function holderOf(pair: KeyPair, kind: Holder['kind'], name: string, root: string): Promise<Holder> {
  return { kind, name, ...(await pair.publicKeys()), proof: proofOf(approvalCodeOf(pair, root), root) }
}

export function recoveryKeyOf(code: string): KeyPair {
  return new KeyPair(derive(encodeUtf8(normalizeCode(code).replace(/^SECRET(?=.{32}$)/, '')), 'recovery'))
}
