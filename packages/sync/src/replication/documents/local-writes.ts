/** Local edits, submissions and deletions. Each has a ticket, used to report it to the host as durable or refused. */
import type { SchemaDoc } from '@joinery/core'
import type { Context } from '../context.ts'
import { ReplicationError, type ReplicationErrorCode } from '../errors.ts'
import type { IncarnationKey } from '../messages/messages.ts'
import type { WriteChange } from '../ports.ts'
import type { Signing } from '../signing.ts'
import type { Documents } from './documents.ts'
import type { DocumentReplica } from './replica.ts'
import { encodeTombstone, signTombstone } from './tombstone.ts'

type Write = (replica: DocumentReplica, document: SchemaDoc) => void

export class LocalWrites {
  readonly #context: Context
  readonly #documents: Documents

  constructor(context: Context, documents: Documents) {
    this.#context = context
    this.#documents = documents
  }

  edit(key: IncarnationKey, ticket: number, write: WriteChange): void {
    this.#whenWhole(key, ticket, (replica, document) => {
      const change = write(document)
      if (change === undefined) this.#admit(ticket)
      else this.#documents.writes.stage(replica, [{ ...replica.written(change), ticket }])
    })
  }

  /** Accepts changes even for a damaged replica, so that an application can restore a node that has no peers. */
  submit(key: IncarnationKey, ticket: number, changes: readonly Uint8Array[]): void {
    this.#whenLoaded(key, ticket, (replica) => {
      const { news, refused, findings, reused } = this.#documents.take(replica, changes, undefined)
      const last = news.at(-1)
      if (refused.length > 0 || findings.length > 0) {
        this.#refuse(ticket, 'REPLICATION_MALFORMED', refused[0] ?? 'an actor has two histories')
      } else if (reused) {
        this.#refuse(ticket, 'REPLICATION_MALFORMED', 'a change by this node is lost or belongs to another document')
      } else if (last === undefined) {
        // The changes are duplicates, but the originals may not be stored yet. Wait until they are durable.
        replica.whenDurable(() => this.#admit(ticket))
      } else replica.staged[replica.staged.lastIndexOf(last)] = { ...last, ticket }
    })
  }

  delete(key: IncarnationKey, ticket: number): void {
    const { signing } = this.#context.options
    this.#whenWhole(key, ticket, (replica, document) => {
      this.#documents.delete(replica, tombstoneOf(key, document, signing), { ticket })
    })
  }

  /** Like `#whenLoaded`, but refuses a damaged replica. For writes that depend on the existing content. */
  #whenWhole(key: IncarnationKey, ticket: number, write: Write): void {
    this.#whenLoaded(key, ticket, (replica, document) => {
      if (replica.condition === 'damaged')
        this.#refuse(ticket, 'REPLICATION_DAMAGED', 'the stored document is unreadable, and no peer has sent a copy')
      else write(replica, document)
    })
  }

  #whenLoaded(key: IncarnationKey, ticket: number, write: Write): void {
    const isBusy = this.#documents.writes.isFull
    const replica = isBusy ? undefined : this.#documents.obtain(key)
    if (replica === undefined) {
      this.#refuse(ticket, isBusy ? 'REPLICATION_BUSY' : 'REPLICATION_FULL', 'too many pending writes or documents')
      return
    }
    this.#documents.residents.whenLoaded(replica, () => {
      const { document } = replica
      if (document === undefined) this.#refuse(ticket, 'REPLICATION_ENDED', 'the document was deleted')
      else this.#attempt(ticket, () => write(replica, document))
    })
  }

  #attempt(ticket: number, write: () => void): void {
    try {
      write()
    } catch (error) {
      this.#context.emit({ type: 'refused', ticket, error: error as Error })
    }
  }

  #admit(ticket: number): void {
    this.#context.emit({ type: 'admitted', ticket, headers: [] })
  }

  #refuse(ticket: number, code: ReplicationErrorCode, message: string): void {
    this.#context.emit({ type: 'refused', ticket, error: new ReplicationError(code, message) })
  }
}

/** Returns the tombstone by which a document's actor deletes it. */
export function tombstoneOf(key: IncarnationKey, document: SchemaDoc, signing: Signing | undefined): Uint8Array {
  const { id, clock } = document.actor
  const end = { actor: id, timeMicros: clock.now() }
  // Signed changes cannot move to another incarnation, so a signed deletion also discards concurrent changes.
  return signing ? signTombstone(signing, key, end) : encodeTombstone({ ...end, seen: document.chain() })
}
