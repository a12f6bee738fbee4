/** Finds the keys that a person has for a document. It caches the results of public-key operations. */
import { readHeader, referenceTo } from '../content/envelope.ts'
import { toText } from '../crypto/base64url.ts'
import type { KeyPair } from '../crypto/key-pair.ts'
import { derive, label, splitKeys } from '../crypto/symmetric.ts'
import { type KeyLog, type LogNode, readKeyLog } from './key-log.ts'

/** A private epoch of this person. Its key is derived, so all their devices can write offline from the start. */
export interface OwnEpoch {
  readonly epoch: string
  readonly key: Uint8Array
  readonly pair: KeyPair
  readonly salt: string
}

export interface HeldKeys {
  readonly document: string
  readonly log: KeyLog
  readonly pairs: readonly KeyPair[]
  /** Those of the person's current key come last. */
  readonly own: readonly OwnEpoch[]
  readonly byEpoch: ReadonlyMap<string, Uint8Array>
}

export function epochOf(key: Uint8Array): string {
  return toText(derive(key, 'epoch'))
}

/** Returns the person's private epochs to which any of the envelopes refers. */
export function writtenEpochs({ own }: HeldKeys, texts: readonly (string | undefined)[]): string[] {
  const references = new Set(texts.map((text = '') => readHeader(text)?.reference))
  return own.map(({ epoch }) => epoch).filter((epoch) => references.has(referenceTo(epoch)))
}

/** Binds wrapped keys to their place, so that they cannot be copied into another log. */
export function wrapInfo(document: string, previous: string, signer: string): Uint8Array {
  return label('document keys', document, previous, signer)
}

export class DocumentKeys {
  readonly #document: string
  readonly #verified = new Map<string, LogNode>()
  readonly #unwrapped = new Map<LogNode, readonly (readonly [string, Uint8Array])[]>()

  constructor(document: string) {
    this.#document = document
  }

  async read(records: readonly string[], salts: readonly string[], pairs: readonly KeyPair[]): Promise<HeldKeys> {
    const document = this.#document
    const log = await readKeyLog(document, records, this.#verified)
    const own = pairs.flatMap((pair) =>
      salts.map((salt) => {
        const key = derive(pair.seed, 'private', document, salt)
        return { epoch: epochOf(key), key, pair, salt }
      }),
    )
    const byEpoch = new Map(own.map(({ epoch, key }) => [epoch, key]))
    for (const node of log.nodes) {
      if (!this.#unwrapped.has(node)) await this.#unwrap(node, pairs)
      for (const [epoch, key] of this.#unwrapped.get(node) ?? []) byEpoch.set(epoch, key)
    }
    return { document, log, pairs, own, byEpoch }
  }

  async #unwrap(node: LogNode, pairs: readonly KeyPair[]): Promise<void> {
    const { entry, members, signer } = node
    for (const pair of pairs) {
      const id = members.find(({ sign }) => sign === pair.sign)?.id
      const wrapped = entry.wraps.find(({ to }) => to === id)
      if (wrapped === undefined) continue
      const keys = splitKeys(await pair.unwrap(wrapped.data, wrapInfo(this.#document, entry.previous, signer.sign)))
      this.#unwrapped.set(
        node,
        keys.map((key) => [epochOf(key), key]),
      )
    }
  }
}
