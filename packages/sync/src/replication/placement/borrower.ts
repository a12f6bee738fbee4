/**
 * Reads and writes documents that this node does not own. An edit is a function, which cannot be forwarded: the node
 * fetches the document into memory, makes the change, and reports success once an owner has stored it. Sending the
 * change to a second owner is safe, because its dots identify it.
 */
import { type ChangeHeader, readChangeRecord } from '@joinery/core'
import { tombstoneOf } from '../documents/local-writes.ts'
import { ReplicationError } from '../errors.ts'
import type { NodeId } from '../messages/messages.ts'
import { applyTo, type Borrowed, type Copy, isClean } from './borrowed.ts'
import { holdsCredits, transferAll } from './credits.ts'
import { PlacementError } from './errors.ts'
import { absenceError, type Doubt } from './finder.ts'
import { tryOwners } from './owner-calls.ts'
import type { Access } from './ports.ts'
import type { Site } from './site.ts'
import { borrow, type Content, heir, type Loan, store } from './wire.ts'

export interface Job {
  readonly ticket: number
  readonly document: string
  readonly access: Access
  readonly onBehind?: () => void
}

interface Made extends Content {
  readonly headers: readonly ChangeHeader[]
}

export class Borrower {
  /** The number of unfinished jobs. */
  jobs = 0
  readonly #site: Site
  readonly #borrowed: Borrowed
  /** The jobs of each document. They run in order, because they share an actor. */
  readonly #queues = new Map<string, Job[]>()

  constructor(site: Site, borrowed: Borrowed) {
    this.#site = site
    this.#borrowed = borrowed
  }

  isBusyWith(document: string): boolean {
    return this.#queues.has(document)
  }

  documents(): Iterable<string> {
    return this.#queues.keys()
  }

  add(job: Job): void {
    const queue = this.#queues.get(job.document) ?? []
    this.#queues.set(job.document, queue)
    this.jobs += 1
    if (queue.push(job) === 1) this.#fetch(job)
  }

  #fetch(job: Job): void {
    const { document } = job
    let known = this.#borrowed.take(document)
    let doubt: Doubt | undefined
    const attempt = (owner: NodeId, next: () => void): void => {
      const request = {
        document,
        incarnation: known?.replica.key.incarnation ?? '',
        entries: known?.document.chain() ?? [],
      }
      this.#site.caller.call(owner, borrow, request, (loan) => {
        if (loan?.key.document !== document) return next()
        const answer = { silent: loan.silent, isStranded: loan.state === 'stranded' }
        doubt = mustWait(job.access, answer) ? answer : undefined
        if (doubt !== undefined) return next()
        known = this.#borrowed.receive(owner, loan, known)
        if (known === undefined) return next()
        known.owner = owner
        this.#run(job, known, loan)
      })
    }
    tryOwners(this.#site, document, {
      first: known?.owner,
      attempt,
      giveUp: (owners) => this.#giveUp(document, owners, doubt),
    })
  }

  /** Also fails the queued jobs that have the same obstacle, so that they do not each wait for their own timeout. */
  #giveUp(document: string, owners: readonly NodeId[], doubt: Doubt | undefined): void {
    const message = `no owner of ${JSON.stringify(document)} is available (${owners.join(', ') || 'its rule has no nodes'})`
    const error = doubt ? absenceError(document, doubt.silent) : new PlacementError('PLACEMENT_NO_OWNER', message)
    const queue = this.#queues.get(document) ?? []
    this.#queues.delete(document)
    this.jobs -= queue.length
    for (const job of queue) {
      if (doubt === undefined || mustWait(job.access, doubt)) this.#site.refuse(job.ticket, error)
      else this.add(job)
    }
  }

  #run(job: Job, copy: Copy, { state, silent, isBehind }: Loan): void {
    if (isBehind) job.onBehind?.()
    let made: Made
    try {
      if (state === 'absent' && needsDocument(job.access)) throw absenceError(job.document, silent)
      made = this.#make(job.access, copy)
    } catch (error) {
      this.#refuse(job, error as Error)
      return
    }
    if (made.parts.length === 0) this.#admit(job, copy, made)
    else if (job.access.kind !== 'edit' || !holdsCredits(copy.document)) this.#store(job, copy, made)
    else if (state === 'absent') {
      // Only an owner that has the document can take its credits.
      const giveUp = (): void => this.#fail(job, 'no owner has taken the credits')
      this.#send(job, copy, made, () => this.#storeWithCredits(job, copy, made, giveUp))
    } else this.#storeWithCredits(job, copy, made, (owners) => this.#giveUp(job.document, owners, undefined))
  }

  /** The actor of a borrowed copy does not last, so an owner gets its credits along with the change. */
  #storeWithCredits(job: Job, copy: Copy, made: Made, giveUp: (owners: readonly NodeId[]) => void): void {
    const site = this.#site
    const attempt = (owner: NodeId, next: () => void): void => {
      site.caller.call(owner, heir, { version: site.layout.version, key: made.key }, (actors) => {
        const [actor] = actors ?? []
        if (actor === undefined) return next()
        const transfer = transferAll(copy.document, actor) as Uint8Array
        this.#record(copy, transfer)
        this.#store(job, copy, { ...made, parts: [...made.parts, transfer] }, owner)
      })
    }
    tryOwners(site, job.document, { first: copy.owner, attempt, giveUp })
  }

  #make(access: Access, copy: Copy): Made {
    const { replica, document } = copy
    const nothing: Made = { key: replica.key, ended: false, parts: [], headers: [] }
    switch (access.kind) {
      case 'read':
        access.look(document)
        return nothing
      case 'delete':
        return { ...nothing, ended: true, parts: [tombstoneOf(replica.key, document, this.#site.options.signing)] }
      case 'submit':
        return { ...nothing, ...submitted(copy, access.changes) }
      default: {
        const bytes = access.write(document)?.slice()
        return bytes === undefined ? nothing : { ...nothing, parts: [bytes], headers: [this.#record(copy, bytes)] }
      }
    }
  }

  #record(copy: Copy, bytes: Uint8Array): ChangeHeader {
    const change = readChangeRecord(bytes)
    copy.replica.histories?.written(change)
    copy.bytes += bytes.length
    this.#borrowed.written(copy)
    return change.header
  }

  #store(job: Job, copy: Copy, made: Made, taker?: NodeId): void {
    const then = (owner: NodeId): void => {
      this.#admit(job, copy, made)
      if (job.access.kind === 'edit' && job.access.replicated) this.#replicate(made, owner)
    }
    this.#send(job, copy, made, then, taker)
  }

  /** @param taker the heir. It is tried first even if it has lost the shard, so that it can pass the credits on. */
  #send(job: Job, copy: Copy, made: Made, then: (owner: NodeId) => void, taker?: NodeId): void {
    const attempt = (owner: NodeId, next: () => void): void => {
      this.#site.caller.call(owner, store, made, (outcome) => {
        if (outcome === undefined) return next()
        if (outcome === 'deleted') return this.#fail(job, 'the document was deleted concurrently')
        copy.owner = owner
        then(owner)
      })
    }
    const giveUp = (): void => this.#fail(job, 'no owner has responded')
    const toOwners = (): void => tryOwners(this.#site, job.document, { first: copy.owner, attempt, giveUp })
    if (taker === undefined) toOwners()
    else attempt(taker, toOwners)
  }

  #fail(job: Job, why: string): void {
    const message = `${why}: read ${JSON.stringify(job.document)} to check whether the change was stored`
    this.#refuse(job, new PlacementError('PLACEMENT_UNCONFIRMED', message))
  }

  /** Has a second owner store a change. The host reports a timeout. */
  #replicate(made: Made, except: NodeId): void {
    const { caller, parts } = this.#site
    const { actor, first, length } = made.headers[0] as ChangeHeader
    const attempt = (by: NodeId, next: () => void): void => {
      const confirm = (): void =>
        parts.context.emit({ type: 'replicated', life: made.key, actor, counter: first + length - 1, by })
      if (by === except) next()
      else caller.call(by, store, made, (outcome) => (outcome === 'stored' ? confirm() : next()))
    }
    tryOwners(this.#site, made.key.document, { attempt, giveUp: () => {} })
  }

  #admit(job: Job, copy: Copy, { ended, headers }: Made): void {
    if (!ended) this.#borrowed.keep(copy)
    this.#site.parts.context.emit({ type: 'admitted', ticket: job.ticket, headers })
    this.#finish(job)
  }

  #refuse(job: Job, error: Error): void {
    this.#site.refuse(job.ticket, error)
    this.#finish(job)
  }

  #finish({ document }: Job): void {
    const queue = this.#queues.get(document) as Job[]
    queue.shift()
    this.jobs -= 1
    if (queue[0] === undefined) this.#queues.delete(document)
    else this.#fetch(queue[0])
  }
}

/** Whether an access must not take an absent document for one that does not exist. */
export function mustWait(access: Access, { silent, isStranded }: Doubt): boolean {
  return isStranded || (silent.length > 0 && needsDocument(access))
}

export function needsDocument({ kind }: Access): boolean {
  return kind === 'read' || kind === 'delete'
}

/** Applies changes made elsewhere, and returns the new ones. A borrowed copy cannot wait for missing dependencies. */
function submitted(copy: Copy, changes: readonly Uint8Array[]): Pick<Made, 'parts' | 'headers'> {
  const result = applyTo(copy, changes)
  if (isClean(result)) return { parts: result.news.map(({ bytes }) => bytes), headers: result.headers }
  const problem = result.waiting > 0 ? 'the owner lacks dependencies of a change' : 'an actor has two histories'
  throw new ReplicationError('REPLICATION_MALFORMED', result.refused[0] ?? problem)
}
