/** Reports authors that are missing from the signers. The node lacks their changes, which may be placement rules. */
import type { Signing } from '@joinery/sync/replication'
import type { NodeOptions, NodeStatus } from './types.ts'

/** Peers choose the names, so only this many are remembered and reported. */
const NAMES_MAX = 100

export class UnknownSigners {
  readonly #names = new Set<string>()

  /** Wraps `signing` to record the authors for which it has no key. */
  watch(signing: Signing, { observer }: NodeOptions): Signing {
    const verify: Signing['verify'] = (node, digest, signature) => {
      const isValid = signing.verify(node, digest, signature)
      if (isValid !== undefined) this.#names.delete(node)
      else if (!this.#names.has(node) && this.#names.size < NAMES_MAX) {
        this.#names.add(node)
        observer?.unknownSigner?.(node)
      }
      return isValid
    }
    return { ...signing, verify }
  }

  status(): Pick<NodeStatus, 'unknownSigners'> {
    return this.#names.size === 0 ? {} : { unknownSigners: [...this.#names].sort() }
  }
}
