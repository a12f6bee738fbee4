/**
 * An identity is a signed chain of entries that add and remove holders: devices and a recovery code. Each holder can
 * unwrap the person's key, which is replaced whenever a holder is removed. Documents know only the person's key.
 */
import { encodeUtf8 } from '@joinery/core'
import { toBytes, toText } from '../crypto/base64url.ts'
import { formatCode, normalizeCode } from '../crypto/codes.ts'
import { isKemKey, KeyPair, type PublicKeys, verify } from '../crypto/key-pair.ts'
import { arrayOf, isText, oneOf, optional, shape } from '../crypto/shapes.ts'
import { hashOfRecord, isSignedBy, parseRecord } from '../crypto/signed.ts'
import { derive, label, openJson } from '../crypto/symmetric.ts'
import { DEPARTURE, readDepartures } from './departures.ts'

export interface Holder extends PublicKeys {
  readonly kind: 'device' | 'recovery'
  readonly name: string
  /** Shows the holder that whoever added it knew its approval code, so that the server cannot invent the identity. */
  readonly proof: string
  /** When the holder was first added, by the signer's clock. An entry is valid whatever this holds. */
  readonly addedAtMs?: unknown
}

export interface PersonKey extends PublicKeys {
  /** The seeds of the person's earlier keys, encrypted under this one. */
  readonly earlier: string
  /** The ids of the pins that this key takes over, encrypted. An entry is valid whatever this holds. */
  readonly contacts?: unknown
  /** Made with this key, so that nobody can claim another person's key and be mistaken for them. */
  readonly signature: string
}

export interface IdentityEntry {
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

/** The state after one entry. */
export interface Step {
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
  readonly entry: IdentityEntry
  /** The entry as it appears in the list. */
  readonly item: string
  readonly before: Step | undefined
}

/** The last step of a chain. */
export interface Branch extends Step {
  /** The devices that have signed out. They stay among the `holders` until another device removes them. */
  readonly departed: readonly string[]
}

export interface Identity extends Branch {
  /** The branches that came later in the list, and so do not count. */
  readonly abandoned: readonly Branch[]
}

export const ENTRY = 'entry:'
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
  const steps = new Map<string, Step>()
  const [heads, abandoned] = [new Set<Step>(), new Set<Step>()]
  for (const record of itemsOf(ENTRY, list)) {
    const entry = parseRecord<IdentityEntry>(record, isEntry)
    const next = entry && extend(who, steps.get(entry.previous), entry, record)
    if (!next || steps.has(next.head) || !(await isAuthentic(who, entry, record))) continue
    steps.set(next.head, next)
    const { before } = next
    const ends = before === undefined || heads.has(before) ? heads : abandoned
    if (before) ends.delete(before)
    ends.add(next)
  }
  const departures = await readDepartures(who, itemsOf(DEPARTURE, list))
  const branchOf = (step: Step): Branch => ({
    ...step,
    departed: departures.flatMap(({ by, keys }) => (keysSince(step, by).some((key) => keys.includes(key)) ? by : [])),
  })
  return [...heads].map((step) => ({
    ...branchOf(step),
    abandoned: [...abandoned].filter(({ root }) => root === step.root).map(branchOf),
  }))
}

/** Returns the person's keys from the last time that a holder was added. */
function keysSince(last: Step, holder: string): readonly string[] {
  const added = stepsOf(last).findLast(({ entry }) => entry.add?.sign === holder)
  return added ? last.generations.slice(added.generations.length - 1) : []
}

/** Returns the chain that ends in `last`, oldest first. */
export function stepsOf(last: Step): Step[] {
  const steps: Step[] = []
  for (let step: Step | undefined = last; step; step = step.before) steps.push(step)
  return steps.reverse()
}

/** Returns the holders that have not signed out. */
export function activeHolders({ holders, departed }: Identity): Holder[] {
  return holders.filter(({ sign }) => !departed.includes(sign))
}

export function includesKey(keys: readonly Pick<PublicKeys, 'sign'>[], sign: string): boolean {
  return keys.some((each) => each.sign === sign)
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

function extend(who: string, before: Step | undefined, entry: IdentityEntry, record: string): Step | undefined {
  const { previous, by, add, remove, key, wraps } = entry
  const link = { head: hashOfRecord(record), entry, item: ENTRY + record, before }
  if (before === undefined) {
    if (previous !== '' || add?.sign !== by || key === undefined) return undefined
    const [root, holders] = [link.head, [add]]
    return { ...link, who, root, founder: by, holders, added: holders, key, generations: [key.sign], wraps }
  }
  if (!includesKey(before.holders, by) || (remove !== undefined && key === undefined)) return undefined
  const [holders, added] = [holdersAfter(before, entry), before.added.concat(add ?? [])]
  // Either would let a stolen device leave a key behind that the list of devices does not show.
  if (added.some(({ sign, kem }) => sign === add?.sign && kem !== add.kem)) return undefined
  if (holders.filter(({ kind }) => kind === 'recovery').length > 1) return undefined
  const keys = key
    ? { key, generations: [...before.generations, key.sign], wraps }
    : { wraps: [...wraps, ...before.wraps] }
  return { ...before, ...link, holders, added, ...keys }
}

export function holdersAfter(before: Step | undefined, { add, remove }: IdentityChange): Holder[] {
  const kept = before?.holders.filter(({ sign }) => sign !== remove && sign !== add?.sign) ?? []
  return add ? [...kept, add] : kept
}

export type IdentityChange = Pick<IdentityEntry, 'add' | 'remove'>

/** Returns the person's keys, the current one last, or none if `holder` does not belong to the identity. */
export async function unlock(identity: Identity, holder: KeyPair): Promise<KeyPair[]> {
  const { who, root, founder, holders, key, wraps, departed } = identity
  if (departed.includes(holder.sign)) return []
  const proof = holders.find(({ sign }) => sign === holder.sign)?.proof
  if (founder !== holder.sign && proof !== proofOf(approvalCodeOf(holder, root), root)) return []
  const wrapped = wraps.find(({ to }) => to === holder.sign)
  const seed = wrapped && (await holder.unwrap(wrapped.data, label('person key', who, key.sign)))
  const current = seed && new KeyPair(seed, holder.cache)
  if (current?.sign !== key.sign) return []
  return [...earlierSeeds(current, key).map((text) => new KeyPair(toBytes(text), holder.cache)), current]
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
