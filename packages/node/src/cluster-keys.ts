/** Keys derived from the name and secret of a cluster. Nodes with different keys refuse to connect. */
import { createHmac } from 'node:crypto'

const DIGEST_KEY_BYTES = 16
const FINGERPRINT_BYTES = 4

/** The values that `clusterKeys` derives for a node and its transports. */
export interface ClusterKeys {
  /** The value to pass as `NodeOptions.digestKey`. */
  readonly digestKey: Uint8Array
  /** The cluster name and a key fingerprint. Transports compare it to refuse nodes whose digests cannot match. */
  readonly cluster: string
}

/**
 * Derives the digest key and cluster identifier that all nodes of a cluster must share.
 * @param isSigned whether the cluster signs changes. Signing and non-signing nodes refuse each other.
 * @param secret shared by all nodes and nobody else. Without it, digests are keyed by the name alone, so crafted
 *   document names could slow down digest comparison. Nothing else depends on the secret.
 */
export function clusterKeys(name: string, secret: Uint8Array = new Uint8Array(0), isSigned = false): ClusterKeys {
  const derive = (purpose: string) => createHmac('sha256', secret).update(`joinery ${purpose}\n${name}`).digest()
  const digestKey = new Uint8Array(derive('digests').subarray(0, DIGEST_KEY_BYTES))
  const fingerprint = derive(isSigned ? 'signed fingerprint' : 'fingerprint')
    .subarray(0, FINGERPRINT_BYTES)
    .toString('hex')
  return { digestKey, cluster: `${name}#${fingerprint}` }
}
