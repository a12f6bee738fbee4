/**
 * A claim is the signed summary of a change: its actor and dots, the digest of the actor's previous change, the
 * document and incarnation, and a content hash. Fork proofs hold claims instead of changes, so they take a few hundred
 * bytes however large the changes are.
 *
 * A change's signature block holds the previous change's digest and the signature. The digest of a change is
 *
 *     SHA-256("joinery change 1\n"  document  incarnation  actor  first  length  previous  content)
 *
 * with content = SHA-256(the change without its signature). This digest is signed, and the next change refers to it.
 */
import { type ActorId, type Change, type ChangeSeal, openChange, replicaOf, Writer } from '@joinery/core'
import type { ReplicationErrorCode } from '../../errors.ts'
import type { Claim, ForkProof } from '../../messages/fork-proof.ts'
import type { IncarnationKey } from '../../messages/messages.ts'
import { claimBytes, hashBytes, type Signing, sameBytes, signatureBytes } from '../../signing.ts'

const DOMAIN = 'joinery change 1\n'
const NO_CHANGE = new Uint8Array(hashBytes)

/** Returns a change's claim (its signed summary), or undefined if it has no signature block of this format. */
export function claimOf(signing: Signing, { bytes, header, payloadAt }: Change): Claim | undefined {
  const { first, length, signature: block } = header
  if (block?.length !== claimBytes) return undefined
  const content = signing.hash(bytes.subarray(0, payloadAt - signatureBytes), bytes.subarray(payloadAt))
  return { first, length, previous: block.subarray(0, hashBytes), content, signature: block.subarray(hashBytes) }
}

export function claimDigest(
  signing: Signing,
  { document, incarnation }: IncarnationKey,
  actor: ActorId,
  { first, length, previous, content }: Omit<Claim, 'signature'>,
): Uint8Array {
  const writer = new Writer(512)
  for (const byte of DOMAIN) writer.byte(byte.charCodeAt(0))
  writer.string(document)
  writer.string(incarnation)
  writer.string(actor)
  writer.varint(first)
  writer.varint(length)
  writer.append(previous)
  writer.append(content)
  return signing.hash(writer.finish())
}

/** Verifies a claim. Returns an error code, or undefined if the actor's node signed it. */
export function claimRefusal(
  signing: Signing,
  key: IncarnationKey,
  actor: ActorId,
  claim: Claim,
): ReplicationErrorCode | undefined {
  if (claim.first === 1 && !sameBytes(claim.previous, NO_CHANGE)) return 'REPLICATION_SIGNATURE'
  const isSigned = signing.verify(replicaOf(actor), claimDigest(signing, key, actor, claim), claim.signature)
  if (isSigned === undefined) return 'REPLICATION_SIGNER'
  return isSigned ? undefined : 'REPLICATION_SIGNATURE'
}

/** Verifies the signature of a change. Returns an error code, or undefined if it is valid. */
export function changeRefusal(signing: Signing, key: IncarnationKey, change: Change): ReplicationErrorCode | undefined {
  const claim = claimOf(signing, change)
  return claim === undefined ? 'REPLICATION_UNSIGNED' : claimRefusal(signing, key, change.header.actor, claim)
}

/** Returns the digest of a change, which the actor's next change must refer to. */
export function changeDigest(signing: Signing, key: IncarnationKey, change: Change): Uint8Array | undefined {
  const claim = claimOf(signing, change)
  return claim && claimDigest(signing, key, change.header.actor, claim)
}

/**
 * Returns a hook that signs a document's changes as they are made.
 * @param head returns the digest of an actor's last change, or undefined if there is none.
 */
export function sealOf(
  signing: Signing,
  key: IncarnationKey,
  head: (actor: ActorId) => Uint8Array | undefined,
): ChangeSeal {
  return {
    signature: new Uint8Array(claimBytes),
    sign(bytes) {
      const { header, payloadAt } = openChange(bytes)
      const { actor, first, length } = header
      const previous = head(actor) ?? NO_CHANGE
      bytes.set(previous, payloadAt - claimBytes)
      const content = signing.hash(bytes.subarray(0, payloadAt - signatureBytes), bytes.subarray(payloadAt))
      const digest = claimDigest(signing, key, actor, { first, length, previous, content })
      bytes.set(signing.sign(digest), payloadAt - signatureBytes)
    },
  }
}

/** Returns true if two claims by one actor cannot belong to the same history. Does not check signatures. */
export function contradict(
  signing: Signing,
  key: IncarnationKey,
  actor: ActorId,
  [one, other]: readonly [Claim, Claim],
): boolean {
  const [oneEnd, otherEnd] = [one.first + one.length, other.first + other.length]
  if (one.first < otherEnd && other.first < oneEnd) return !isSameClaim(one, other)
  const namesAnother = (claim: Claim, before: Claim): boolean =>
    !sameBytes(claim.previous, claimDigest(signing, key, actor, before))
  if (otherEnd === one.first) return namesAnother(one, other)
  return oneEnd === other.first && namesAnother(other, one)
}

function isSameClaim(one: Claim, other: Claim): boolean {
  return (
    one.first === other.first &&
    one.length === other.length &&
    sameBytes(one.previous, other.previous) &&
    sameBytes(one.content, other.content) &&
    sameBytes(one.signature, other.signature)
  )
}

/** Verifies a fork proof. Returns an error code, or undefined if it is valid. */
export function proofRefusal(
  signing: Signing,
  key: IncarnationKey,
  { actor, claims }: ForkProof,
): ReplicationErrorCode | undefined {
  if (!contradict(signing, key, actor, claims)) return 'REPLICATION_MALFORMED'
  return claimRefusal(signing, key, actor, claims[0]) ?? claimRefusal(signing, key, actor, claims[1])
}
