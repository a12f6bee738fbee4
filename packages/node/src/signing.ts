/** Signs changes and checks signatures with SHA-256 and Ed25519, using the keys that nodes connect with. */
import { createHash, createPublicKey, type KeyObject, sign, verify } from 'node:crypto'
import { pushTo } from '@joinery/core/internal'
import { isSignedSummary, type Signing, type StoredIncarnation } from '@joinery/sync/replication'
import type { AllowList, NodeIdentity, NodePublicKey } from '@joinery/transport/nodes'
import { NodeError } from './errors.ts'

/** The keys with which a node signs its changes and verifies those of others. */
export interface NodeSigning {
  /** This node's key pair. */
  readonly identity: NodeIdentity
  /**
   * Returns the keys whose signatures are valid; called for every signature. Keep the keys of removed nodes in the
   * list, because new nodes must still accept their old changes.
   */
  readonly signers: () => AllowList
}

/** Creates the hashing, signing and verification functions that the replication engine uses. */
export function signingWith({ identity, signers }: NodeSigning): Signing {
  const keys = new SignerKeys(signers)
  return {
    hash(...parts) {
      const hash = createHash('sha256')
      for (const part of parts) hash.update(part)
      return new Uint8Array(hash.digest())
    },
    sign: (digest) => new Uint8Array(sign(null, digest, identity.privateKey)),
    verify(node, digest, signature) {
      const known = keys.of(node)
      return known.length === 0 ? undefined : known.some((key) => verify(null, digest, key, signature))
    },
  }
}

/** Looks up public keys by node name. A node whose key was replaced may have two. */
class SignerKeys {
  readonly #signers: () => AllowList
  #list: AllowList | undefined
  #byNode = new Map<string, KeyObject[]>()

  constructor(signers: () => AllowList) {
    this.#signers = signers
  }

  of(node: string): readonly KeyObject[] {
    const list = this.#signers()
    if (list !== this.#list) {
      this.#list = list
      this.#byNode = new Map()
      for (const [key, name] of list) pushTo(this.#byNode, name, keyObject(key))
    }
    return this.#byNode.get(node) ?? []
  }
}

function keyObject(key: NodePublicKey): KeyObject {
  const x = key.slice('ed25519:'.length)
  return createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' })
}

/** Throws `NODE_STORE_SIGNING` if the store does not match the signing mode, as peers would refuse its content. */
export function requireSigning(incarnations: readonly StoredIncarnation[], isSigning: boolean): void {
  const isOther = ({ ended, summary }: StoredIncarnation): boolean =>
    !ended && summary !== undefined && summary !== '' && isSignedSummary(summary) !== isSigning
  if (!incarnations.some(isOther)) return
  const [has, does] = isSigning ? ['unsigned', 'enabled'] : ['signed', 'disabled']
  throw new NodeError('NODE_STORE_SIGNING', `the store contains ${has} changes, but signing is ${does} on this node`)
}
