/** Runs a read or write on this node if it owns the document, and otherwise through an owner. */
import type { SchemaDoc } from '@joinery/core'
import { ReplicationError } from '../errors.ts'
import { type Borrower, type Job, mustWait, needsDocument } from './borrower.ts'
import { PlacementError, unreadablePlacement } from './errors.ts'
import { absenceError, type Finder, type Found } from './finder.ts'
import { remoteAccessesMax } from './limits.ts'
import type { Site } from './site.ts'

export class Router {
  readonly #site: Site
  readonly #finder: Finder
  readonly #borrower: Borrower

  constructor(site: Site, finder: Finder, borrower: Borrower) {
    this.#site = site
    this.#finder = finder
    this.#borrower = borrower
  }

  route(job: Job): void {
    const { ticket, document } = job
    if (this.#site.isBlind) this.#site.refuse(ticket, unreadablePlacement())
    else if (this.#finder.searches >= remoteAccessesMax) this.#site.refuse(ticket, busy())
    // Keep the order of writes, even if this node has just become an owner.
    else if (this.#borrower.isBusyWith(document)) this.#borrow(job)
    else
      this.#finder.find(document, (found) =>
        found === undefined || mustWait(job.access, found) ? this.#borrow(job) : this.#runHere(job, found),
      )
  }

  #borrow(job: Job): void {
    const site = this.#site
    const shard = site.layout.shardOf(job.document)
    if (!site.admits(site.options.node, shard)) {
      const where = (shard.rule?.nodes ?? shard.rule?.regions)?.join(', ')
      site.refuse(
        job.ticket,
        new PlacementError('PLACEMENT_CONFINED', `${JSON.stringify(job.document)} is confined to ${where}`),
      )
    } else if (this.#borrower.jobs >= remoteAccessesMax) site.refuse(job.ticket, busy())
    else this.#borrower.add(job)
  }

  #runHere({ ticket, document, access }: Job, { key, exists, silent }: Found): void {
    const { writes } = this.#site.parts
    if (!exists && needsDocument(access)) this.#site.refuse(ticket, absenceError(document, silent))
    else if (access.kind === 'delete') writes.delete(key, ticket)
    else if (access.kind === 'submit') writes.submit(key, ticket, access.changes)
    else if (access.kind === 'read') writes.edit(key, ticket, (doc) => void access.look(doc))
    else {
      writes.edit(key, ticket, (doc: SchemaDoc) => {
        const bytes = access.write(doc)
        if (bytes !== undefined && access.replicated && this.#site.shardOf(key).rule?.lazy)
          this.#site.urgent.add(ticket)
        return bytes
      })
    }
  }
}

function busy(): ReplicationError {
  return new ReplicationError('REPLICATION_BUSY', 'too many reads and writes are waiting for other nodes')
}
