/** Decodes messages between nodes for external tools, such as checkers and traffic captures. */
import type { Compression } from '../../session/wire/compression.ts'
import { hashKey } from '../hash64.ts'
import { decodeMessage, isPublic } from './codec.ts'
import type { Message } from './messages.ts'
import { ShortChanges } from './short-changes.ts'

export class MessageReader {
  readonly #compression: Compression | undefined
  readonly #short: ShortChanges

  /** @param digestKey the cluster's digest key, as in `NodeOptions`. */
  constructor(digestKey: Uint8Array, compression?: Compression) {
    this.#compression = compression
    this.#short = new ShortChanges(hashKey(digestKey))
  }

  /**
   * Decodes a message, using earlier messages to expand delta-encoded changes. Returns undefined for changes that
   * cannot be expanded and for engine-only message kinds. Throws `REPLICATION_*`.
   */
  read(bytes: Uint8Array): Message | undefined {
    const message = this.#short.received(decodeMessage(bytes, this.#compression))
    return isPublic(message) ? message : undefined
  }
}
