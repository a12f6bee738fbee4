/**
 * Credits are counters that never go negative, even during a network partition, because a node can only spend credits
 * that it holds. The node that adds credits holds them, and can transfer them to others.
 */
import { type ActorId, type BoundedCounter, boundedCounter, CoreError, type Doc } from '@joinery/core'
import type { EditOptions, JoineryNode } from '@joinery/node'
import { ClusterError } from '../errors.ts'
import type { Credits as CreditsOf } from '../model/types.ts'
import { transfersFromFormerActors } from './former-credits.ts'
import { readOr } from './missing-documents.ts'

export const CREDITS_DOCUMENT = 'credits'
const spec = boundedCounter()

type Node = Pick<JoineryNode, 'actorOf' | 'edit' | 'read' | 'submit'>

export class Credits {
  readonly #node: Node

  constructor(node: Node) {
    this.#node = node
  }

  /** The actor that holds the credits of this node. */
  get holder(): ActorId {
    return this.#node.actorOf(CREDITS_DOCUMENT)
  }

  async add(resource: string, amount: number, options: EditOptions): Promise<CreditsOf> {
    return await this.#change(resource, options, (counter) => counter.increment(amount))
  }

  /** Spends credits that this node holds. Throws `CLUSTER_CREDITS_INSUFFICIENT`. */
  async take(resource: string, amount: number, options: EditOptions): Promise<CreditsOf> {
    return await this.#change(resource, options, (counter) => counter.decrement(amount))
  }

  /** Transfers credits to `to`, the receiving node's actor. Throws `CLUSTER_CREDITS_INSUFFICIENT`. */
  async transfer(resource: string, to: ActorId, amount: number, options: EditOptions): Promise<CreditsOf> {
    return await this.#change(resource, options, (counter) => counter.transfer(to, amount))
  }

  /** Takes over the credits that this node held under previous actors. */
  async reclaim(): Promise<void> {
    const changes = await readOr(this.#node.read(CREDITS_DOCUMENT, transfersFromFormerActors), () => [])
    if (changes.length > 0) await this.#node.submit(CREDITS_DOCUMENT, changes)
  }

  async #change(resource: string, options: EditOptions, change: (counter: BoundedCounter) => void): Promise<CreditsOf> {
    let seen: CreditsOf | undefined
    try {
      await this.#node.edit(
        CREDITS_DOCUMENT,
        (doc) => {
          const counter = doc.field(resource, spec)
          change(counter)
          seen = shown(resource, counter)
        },
        options,
      )
    } catch (error) {
      throw asClusterError(error)
    }
    return seen as unknown as CreditsOf
  }

  async all(): Promise<readonly CreditsOf[]> {
    const read = this.#node.read(CREDITS_DOCUMENT, (doc) =>
      Object.keys(doc.toJSON() as object).map((name) => shown(name, (doc as Doc).field(name, spec))),
    )
    return await readOr(read, () => [])
  }
}

function shown(resource: string, counter: BoundedCounter): CreditsOf {
  return { resource, available: Number(counter.value), held: counter.rights() }
}

function asClusterError(error: unknown): unknown {
  if (!(error instanceof CoreError)) return error
  if (error.code === 'CORE_PRECONDITION_FAILED') {
    return new ClusterError('CLUSTER_CREDITS_INSUFFICIENT', error.message, { cause: error })
  }
  if (error.code === 'CORE_VALUE_INVALID' || error.code === 'CORE_LIMIT_EXCEEDED') {
    return new ClusterError('CLUSTER_FIELD_INVALID', error.message, { cause: error })
  }
  return error
}
