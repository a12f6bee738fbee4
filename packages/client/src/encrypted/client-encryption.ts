/** Attaches encryption to a client. */

import type { FieldSpecs } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import { migrateDocument } from '@joinery/http-client/document-requests'
import { type ClientParts, partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { Listeners } from '../common/listeners.ts'
import type { Turn } from '../connection/device-user.ts'
import type { ContentCipher } from '../document/context.ts'
import { type ClientContext, ofPresentPerson } from '../document/context.ts'
import { partsOfDocument } from '../document/parts.ts'
import type { DocReplica } from '../local/storage-provider.ts'
import { withCredentials } from '../requests/with-credentials.ts'
import { carrierSchema } from './content/carrier.ts'
import { EncryptedReplica } from './document/replica.ts'
import { SIGNAL_OVERHEAD_BYTES } from './document/signals.ts'
import { fileCipher } from './files/file-cipher.ts'
import type { Holdings } from './holdings.ts'
import { deviceKeySource } from './identity/device-key.ts'
import { Keyring, type KeyringOptions } from './identity/keyring.ts'
import { defaultEncryptionLimits } from './limits.ts'
import { Repairer } from './migrations/repairer.ts'
import { loadOnline, prefetchWhenOnline } from './on-demand.ts'
import { encryptedShelf } from './shelf.ts'
import type { EncryptionOptions } from './types.ts'

/** Returns the replica behind a document handle. Throws `CLIENT_ARGUMENT` if the document is not encrypted. */
export function replicaOfDocument(document: object): EncryptedReplica<FieldSpecs> {
  return encrypted(partsOfDocument(document).replica)
}

function encrypted(replica: DocReplica<FieldSpecs>): EncryptedReplica<FieldSpecs> {
  if (replica instanceof EncryptedReplica) return replica
  return refuse('CLIENT_ARGUMENT', 'the document is not among the `documents` of openEncryption()')
}

export class ClientEncryption {
  readonly isEncrypted: (id: string) => boolean
  /** Emitted when the status of the current keyring may have changed. */
  readonly changed: Listeners<[]> = new Listeners()
  readonly #prefix: string
  readonly #parts: ClientParts
  readonly #options: Omit<KeyringOptions, 'context'>
  readonly #keyrings = new WeakMap<Turn, Keyring>()
  #current: Keyring | undefined

  constructor(client: Client, options: EncryptionOptions) {
    this.#parts = partsOf(client)
    const { context, documents } = this.#parts
    this.isEncrypted = selectorOf(options.documents)
    this.#prefix = typeof options.documents === 'string' ? options.documents : ''
    const open = [...documents.living].find(({ id }) => this.isEncrypted(id))
    if (open) refuse('CLIENT_ARGUMENT', `call openEncryption() before opening "${open.id}"`)
    this.#options = {
      ...options,
      deviceKey: deviceKeySource(options.deviceKey),
      // Only a sealed edit reaches the write-ahead log, and so survives a crash of its page.
      limits: { ...defaultEncryptionLimits, ...(context.writeAhead && { envelopeMsMin: 0 }), ...options.limits },
      isConnecting: () => !context.session.online && client.status.lastError === undefined,
    }
    this.#attach()
    client.onStatus(() => this.keyring.touch())
    prefetchWhenOnline(client)
    void documents.closing.then(() => this.keyring.close())
    this.keyring.touch()
  }

  /** The keys of the person who is signed in. */
  get keyring(): Keyring {
    const keyring = this.#keyringOf(this.#parts.context)
    const before = this.#current
    this.#current = keyring
    if (before !== keyring) before?.close()
    return keyring
  }

  /** Returns the replica of an open document. Throws `CLIENT_CLOSED`. */
  replicaOf(id: string): EncryptedReplica<FieldSpecs> {
    const document = [...this.#parts.documents.living].findLast((each) => each.id === id)
    return replicaOfDocument(document?.facade ?? refuse('CLIENT_CLOSED', `"${id}" is not open`))
  }

  holdingsOf(keyring: Keyring): Holdings {
    return { keyring, parts: this.#parts, prefix: this.#prefix, isEncrypted: this.isEncrypted, encrypted }
  }

  /** Waits for a change of the person's keys, and then until the open documents use them. */
  async thenRead(change: Promise<void>): Promise<void> {
    await change
    for (const { id, facade } of [...this.#parts.documents.living]) {
      if (!this.isEncrypted(id)) continue
      const { bridge, sharing } = replicaOfDocument(facade)
      await bridge.read()
      await sharing.check()
    }
  }

  #keyringOf(context: ClientContext): Keyring {
    let keyring = this.#keyrings.get(context.turn)
    if (keyring === undefined || keyring.isErased) {
      keyring = new Keyring({ ...this.#options, context: ofPresentPerson(context) })
      keyring.changed.add(() => this.changed.emit())
      const holdings = this.holdingsOf(keyring)
      keyring.checked.add(() =>
        loadOnline().then(
          (code) => code.followStore(holdings).then(() => code.renewKeys(holdings)),
          () => {
            // The next check loads the code again, and whatever else needs it reports the failure.
          },
        ),
      )
      this.#keyrings.set(context.turn, keyring)
      if (context.turn.isOver || this.#parts.closed) keyring.close()
    }
    return keyring
  }

  #attach(): void {
    const { context, attach } = this.#parts
    const { limits } = context
    const { isEncrypted } = this
    const migrate = (id: string, change: Uint8Array) =>
      withCredentials(context, (options) => migrateDocument(id, change, options))
    const loadPruner = async () => (await loadOnline()).Pruner
    Object.assign(limits, { presenceBytesMax: limits.presenceBytesMax - SIGNAL_OVERHEAD_BYTES })
    attach({
      wrapReplica: (options, open) =>
        isEncrypted(options.id) &&
        (!options.schemaless || options.type === 'doc') &&
        !Object.is(options.schema, carrierSchema)
          ? new EncryptedReplica(
              { ...options, repairerOf: (bridge) => new Repairer(bridge, migrate), loadPruner },
              this.#keyringOf(options.context),
              open,
            )
          : open(options),
      onStorage: () => this.keyring.check(),
      fileCipher: (id) =>
        isEncrypted(id) ? fileCipher(id, replicaOfDocument, () => this.#isShownPlain(id)) : undefined,
      contentCipher: (id) => (isEncrypted(id) ? this.#cipherOf(id) : undefined),
    })
  }

  #isShownPlain(id: string): boolean {
    return this.#parts.documents.isOpen(id) && this.replicaOf(id).plain.doc !== undefined
  }

  #cipherOf(id: string): ContentCipher {
    return {
      migration: async (change, isHeld) => {
        const { bridge } = this.replicaOf(id)
        // The document may be replaced while the code loads.
        const { doc } = bridge.plaintext
        return (await loadOnline()).carrierMigration(bridge, change, doc, isHeld)
      },
      unsent: async () => (await loadOnline()).unsentContent(this.replicaOf(id).bridge),
      seal: (edit) => this.replicaOf(id).bridge.refusals.seal(edit),
      history: async (read, query) =>
        this.#isShownPlain(id) ? read(query) : (await loadOnline()).decryptHistory(this.replicaOf(id), read, query),
      snapshot: async (bytes, isCopy) =>
        this.#isShownPlain(id) ? bytes : (await loadOnline()).decryptVersion(this.replicaOf(id), bytes, isCopy),
      stored: () => {
        const { bridge, plain } = this.replicaOf(id)
        return { isOpaque: plain.doc === undefined, replica: bridge.carrier, read: () => bridge.read() }
      },
      shelf: (plain) => encryptedShelf(plain, this.keyring),
    }
  }
}

function selectorOf(documents: EncryptionOptions['documents']): (id: string) => boolean {
  if (typeof documents === 'function') return documents
  if (typeof documents !== 'string') refuse('CLIENT_ARGUMENT', '`documents` must be an id prefix or a function')
  // Rules use patterns. Taken as a prefix, one would silently encrypt nothing.
  if (documents.includes('*')) refuse('CLIENT_ARGUMENT', '`documents` is a prefix, not a pattern: omit the "*"')
  return (id) => id.startsWith(documents)
}
