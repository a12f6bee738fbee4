/** Makes a write wait for another node, as far as the caller asks for that and a node is there to confirm it. */
import type { ChangeHeader } from '@joinery/core'
import type { PlacedEngine } from '@joinery/sync/placement'
import type { IncarnationKey } from '@joinery/sync/replication'
import { NodeError } from './errors.ts'
import type { NodeParts } from './node-parts.ts'
import { addRemarks } from './remarks.ts'
import type { EditOptions } from './types.ts'

/** Begins to wait for a change that has just become durable on its first node. */
export type AwaitCopy = (key: IncarnationKey, change: ChangeHeader) => void

type Write = (awaitCopy: AwaitCopy | undefined) => Promise<readonly ChangeHeader[]>

export class SecondCopies {
  readonly #node: NodeParts
  readonly #placed: PlacedEngine
  /** The nodes that have disconnected or let a write wait in vain, and have not connected or confirmed one since. */
  readonly #absent = new Set<string>()
  #isFlushDue = false

  constructor(node: NodeParts, placed: PlacedEngine) {
    this.#node = node
    this.#placed = placed
  }

  found(node: string): void {
    this.#absent.delete(node)
  }

  lost(node: string): void {
    this.#absent.add(node)
  }

  /** Runs a write, and notes the number of its copies. With `replicated`, throws `NODE_NOT_REPLICATED`. */
  async after(document: string, { acknowledge }: EditOptions, write: Write): Promise<readonly ChangeHeader[]> {
    const { outcomes, limits } = this.#node
    const isRequired = acknowledge === 'replicated'
    const isOnlyCopy = this.#placed.ownersOf(document)?.length === 1
    const peers = acknowledge === undefined ? this.#confirmers(document) : []
    let failure: Promise<Error | undefined> | undefined
    const awaitCopy: AwaitCopy = (key, change) => {
      const waitMs = isRequired ? limits.replicationMsMax : limits.secondCopyMsMax
      failure = outcomes.replication(key, change, waitMs)
      this.#flushSoon()
    }
    const headers = await write((isRequired && !isOnlyCopy) || peers.length > 0 ? awaitCopy : undefined)
    if (headers.length === 0) return headers
    const error = await failure
    addRemarks({ copies: failure === undefined || error !== undefined ? 1 : 2 })
    if (isRequired && isOnlyCopy) throw onlyCopy(document)
    if (isRequired && error !== undefined) throw error
    if (error !== undefined) for (const node of peers) this.lost(node)
    return headers
  }

  /** Returns the other owners that can be expected to confirm a write, or none if that would not make two copies. */
  #confirmers(document: string): readonly string[] {
    const { transports, options } = this.#node
    if (this.#node.isIsolated() || this.#placed.isLazy(document)) return []
    const owners = this.#placed.ownersOf(document)
    const isThere = (node: string): boolean => transports.reaches(node) || this.#placed.isResponsive(node)
    const others = (owners ?? transports.peers().map(({ node }) => node)).filter(
      (node) => node !== options.node && !this.#absent.has(node) && isThere(node),
    )
    return others.length > 1 || (owners?.includes(options.node) ?? true) ? others : []
  }

  /** Pushes are batched, which would limit a caller that awaits each write to twenty of them per second. */
  #flushSoon(): void {
    if (this.#isFlushDue) return
    this.#isFlushDue = true
    this.#node.options.scheduler.soon(() => {
      this.#isFlushDue = false
      this.#node.take({ type: 'flush' })
    })
  }
}

function onlyCopy(document: string): NodeError {
  const message = `the change is stored, but ${JSON.stringify(document)} has only one owner: its rule needs more copies or nodes`
  return new NodeError('NODE_NOT_REPLICATED', message)
}
