/** What tokens need beyond a document's content: its durability, earlier tombstones, and deleting a checked copy. */
import type { SchemaDoc } from '@joinery/core'
import { tombstoneOf } from '../documents/local-writes.ts'
import { type EngineParts, engineParts } from '../engine-parts.ts'
import type { NodeId } from '../messages/messages.ts'
import type { NodeEngine } from '../node-engine.ts'
import { PlacementError } from '../placement/errors.ts'
import { tryOwners } from '../placement/owner-calls.ts'
import { Site } from '../placement/site.ts'
import { gather } from '../placement/tasks.ts'
import { type Content, copy, store } from '../placement/wire.ts'

export interface Deletions {
  /** Durable tombstones, by incarnation. */
  readonly tombstones: ReadonlyMap<number, Uint8Array | undefined>
  /** The incarnation that a write would create. Undefined unless the document is known to be absent. */
  readonly next: number | undefined
}

interface Query {
  readonly document: string
  /** The first incarnation of interest. */
  readonly from: number
  /** The incarnation that a write to this node's own copy would change or create. */
  readonly current: number
  /** Whether this node has that incarnation. */
  readonly exists: boolean
}

type Then = (deletions: Deletions) => void

export class Copies {
  readonly #engine: NodeEngine
  readonly #parts: EngineParts
  readonly #tasks: (() => void)[] = []

  constructor(engine: NodeEngine) {
    this.#engine = engine
    this.#parts = engineParts.get(engine) as EngineParts
    const wake = (): void => {
      for (const task of this.#tasks.splice(0)) task()
    }
    this.#parts.timed.push({ dueMs: Infinity, wake })
  }

  /** Runs a task once the present state of a document is durable. Owners lend only durable states. */
  whenDurable(document: string, { incarnation }: SchemaDoc, task: () => void): void {
    const replica = this.#parts.documents.index.peek({ document, incarnation })
    if (replica === undefined) task()
    else replica.whenDurable(task)
  }

  /** Reads tombstones from the store or from an owner. Starts with the engine's next input. */
  deletions(query: Query, then: Then): void {
    const site = this.#parts.context.distribution
    this.#tasks.push(() => {
      if (site instanceof Site && !site.owns(site.layout.shardOf(query.document))) askOwners(site, query.document, then)
      else this.#load(query, then)
    })
  }

  /**
   * Prepares the deletion of exactly this borrowed copy; an ordinary deletion would fetch another, possibly older one.
   * The returned function starts it with the engine's next input. Returns undefined for the node's own copy.
   */
  prepareDeletion(document: string, doc: SchemaDoc): ((ticket: number) => void) | undefined {
    const site = this.#parts.context.distribution
    const key = { document, incarnation: doc.incarnation }
    if (!(site instanceof Site) || this.#parts.documents.index.peek(key)?.document === doc) return undefined
    const deletion = { key, ended: true, parts: [tombstoneOf(key, doc, site.options.signing)] }
    return (ticket) => void this.#tasks.push(() => storeAtOwner(site, deletion, ticket))
  }

  #load({ document, from, current, exists }: Query, then: Then): void {
    const { index, residents } = this.#parts.documents
    const first = Math.max(1, Math.min(from, current - 1))
    gather<number, [number, Uint8Array | undefined]>(
      Array.from({ length: current - first }, (_, i) => first + i),
      (number, done) => {
        const key = { document, incarnation: `${number}` }
        const replica = this.#engine.stateOf(key) === 'ended' ? index.find(key) : undefined
        if (replica === undefined) done([number, undefined])
        else residents.whenLoaded(replica, () => replica.whenDurable(() => done([number, replica.tombstone])))
      },
      (found) => then({ tombstones: new Map(found), next: exists ? undefined : current }),
    )
  }
}

function storeAtOwner(site: Site, deletion: Content, ticket: number): void {
  const { document } = deletion.key
  const admit = (): void => site.parts.context.emit({ type: 'admitted', ticket, headers: [] })
  const message = `no owner has responded: read ${JSON.stringify(document)} to check whether it was deleted`
  tryOwners(site, document, {
    attempt: (owner, next) =>
      site.caller.call(owner, store, deletion, (outcome) => (outcome === undefined ? next() : admit())),
    giveUp: () => site.refuse(ticket, new PlacementError('PLACEMENT_UNCONFIRMED', message)),
  })
}

function askOwners(site: Site, document: string, then: Then): void {
  const attempt = (owner: NodeId, next: () => void): void => {
    site.caller.call(owner, copy, document, (contents) =>
      contents === undefined ? next() : then(deletionsIn(contents)),
    )
  }
  tryOwners(site, document, { attempt, giveUp: () => then({ tombstones: new Map(), next: undefined }) })
}

function deletionsIn(contents: readonly Content[]): Deletions {
  const deleted = contents.filter(({ ended }) => ended)
  return {
    tombstones: new Map(deleted.map(({ key, parts }) => [Number(key.incarnation), parts[0]])),
    next: contents.at(-1)?.ended === false ? undefined : contents.length + 1,
  }
}
