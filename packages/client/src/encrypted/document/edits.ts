/** Reports edits of the decrypted document with their authors, and passes local ones to the outbox. */
import { type DocEvent, type FieldSpecs, readChangeRecord, replicaOf, type Seed } from '@joinery/core'
import type { Listeners } from '../../common/listeners.ts'
import type { ReplicaOptions } from '../../document/context.ts'
import { INCARNATION, type Part } from '../content/parts.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { EncryptionState } from '../types.ts'
import type { Outbox } from './outbox.ts'
import type { Plaintext } from './plaintext.ts'

interface EditParts<S extends FieldSpecs> {
  readonly options: ReplicaOptions<S>
  readonly keyring: Keyring
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
  readonly state: EncryptionState
  readonly changed: Listeners<[]>
}

export class Edits<S extends FieldSpecs> {
  readonly authors: WeakMap<Part, string | undefined> = new WeakMap()
  /** The initial content, which is sent with the first edit, or when the document is shared. */
  seed: Seed | undefined
  readonly #bridge: EditParts<S>

  constructor(bridge: EditParts<S>) {
    this.#bridge = bridge
    this.seed = bridge.options.seed
  }

  showSeed(seed: Seed): void {
    this.seed = seed
    if (this.#bridge.state === 'ready') this.#bridge.plaintext.showSeed(seed)
  }

  /** Makes the seed part of the document, if that shows nothing else. */
  sendSeed(): void {
    const { outbox, plaintext } = this.#bridge
    if (!plaintext.isBlank || !this.seed || plaintext.known(this.seed.actor) === 0) return
    plaintext.isBlank = false
    outbox.add(readChangeRecord(this.seed.change(INCARNATION)))
  }

  note({ origin, header, record, patches }: DocEvent, source: Part | undefined): void {
    const { changed, keyring, options, outbox, plaintext } = this.#bridge
    if (origin === 'local' && record !== undefined) {
      this.sendSeed()
      plaintext.isBlank = false
      outbox.add(record)
    }
    const remote = source?.kind === 'changes' ? this.authors.get(source) : undefined
    const change = header && {
      who: origin === 'local' ? keyring.device?.who : remote,
      node: replicaOf(header.actor),
      madeAtMs: Math.floor(header.timeMicros / 1000),
      message: header.message,
    }
    options.onChange({ origin, patches, ...(change && { change }) })
    changed.emit()
  }
}
