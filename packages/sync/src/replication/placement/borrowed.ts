/** In-memory copies of documents that other nodes store, and the actors with which this node writes to them. */
import { type Actor, CoreError, type SchemaDoc } from '@joinery/core'
import { Intake, type IntakeResult } from '../documents/intake.ts'
import { DocumentReplica } from '../documents/replica.ts'
import type { IncarnationKey, NodeId } from '../messages/messages.ts'
import { borrowedActorsMax, borrowedBytesMax, borrowedDocumentsMax } from './limits.ts'
import type { Site } from './site.ts'
import type { Loan } from './wire.ts'

export interface Copy {
  readonly replica: DocumentReplica
  readonly document: SchemaDoc
  bytes: number
  /** An owner that has everything in this copy. */
  owner?: NodeId
}

interface Author {
  readonly actor: Actor
  /** The actor's last dot, whether or not an owner has stored it. */
  readonly counter: number
}

export class Borrowed {
  readonly #site: Site
  /** Both maps are ordered from the least to the most recently used document. */
  readonly #copies = new Map<string, Copy>()
  readonly #authors = new Map<string, Author>()
  readonly #actors = new WeakMap<IncarnationKey, Actor>()
  #bytes = 0

  constructor(site: Site) {
    this.#site = site
  }

  /** Returns the actor to open a document with, if this key object is that of a borrowed replica. */
  actorOf(key: IncarnationKey): Actor | undefined {
    return this.#actors.get(key)
  }

  /** Removes a copy from the cache. It is only put back if an owner has all that it contains. */
  take(name: string): Copy | undefined {
    const copy = this.#copies.get(name)
    this.#copies.delete(name)
    this.#bytes -= copy?.bytes ?? 0
    return copy
  }

  keep(copy: Copy): void {
    this.#copies.set(copy.replica.key.document, copy)
    this.#bytes += copy.bytes
    for (const name of this.#copies.keys()) {
      const { size } = this.#copies
      if (size === 1 || (size <= borrowedDocumentsMax && this.#bytes <= borrowedBytesMax)) break
      this.take(name)
    }
  }

  /** Records a change of a copy, before it is sent. */
  written({ replica: { key }, document }: Copy): void {
    const { actor } = document
    this.#authors.delete(key.document)
    this.#authors.set(key.document, { actor, counter: document.known(actor.id) })
    const [oldest] = this.#authors.keys()
    if (this.#authors.size > borrowedActorsMax) this.#authors.delete(oldest as string)
  }

  /** Returns the document that an owner has sent, or undefined if it is invalid or does not continue `known`. */
  receive(from: NodeId, loan: Loan, known: Copy | undefined): Copy | undefined {
    if (loan.state === 'changes') return known && isClean(applyTo(known, loan.parts)) ? known : undefined
    let code = 'REPLICATION_SIGNATURE'
    try {
      const copy = this.#open(loan)
      if (!copy.replica.isPrivate && copy.replica.histories?.isSound()) return copy
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
      code = error.code
    }
    this.#site.parts.context.emit({ type: 'peer-refused', from, code })
    return undefined
  }

  /** An actor continues only in a copy that has its last change. Otherwise it would use a dot twice. */
  #open(loan: Loan): Copy {
    const author = this.#authors.get(loan.key.document)
    if (author !== undefined) {
      const copy = this.#openAs(author.actor, loan)
      if (copy.document.known(author.actor.id) === author.counter) return copy
    }
    return this.#openAs(this.#site.options.newActor(), loan)
  }

  #openAs(actor: Actor, { key, parts }: Loan): Copy {
    const { context, documents } = this.#site.parts
    const replica = new DocumentReplica({ ...key }, context.hashKey, { sum: 0, max: context.limits.earlyBytesMax })
    this.#actors.set(replica.key, actor)
    const document = documents.policy.open(replica, parts, 'own')
    replica.document = document
    return { replica, document, bytes: sizeOf(parts) }
  }
}

export function applyTo(copy: Copy, parts: readonly Uint8Array[]): IntakeResult {
  copy.bytes += sizeOf(parts)
  return new Intake(copy.replica, copy.document, undefined).take(parts)
}

export function isClean({ refused, findings, waiting, reused }: IntakeResult): boolean {
  return refused.length === 0 && findings.length === 0 && waiting === 0 && !reused
}

function sizeOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0)
}
