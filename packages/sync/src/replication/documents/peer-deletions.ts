/**
 * Applies deletions from peers. If the document has changes that the deleting node had not seen, the whole document is
 * carried over to its next incarnation, much as file synchronisers keep a file that was both deleted and edited.
 *
 * Each node with such changes does this independently. All derive the same new actors, so the results merge.
 */
import {
  type ActorId,
  CoreError,
  openChange,
  readBundle,
  readChange,
  replicaOf,
  type SchemaDoc,
  VersionVector,
  Writer,
} from '@joinery/core'
import { renameBranches } from '@joinery/core/branches'
import { isChange, isExpiry } from '@joinery/core/internal'
import type { Context } from '../context.ts'
import { hash64, hashKey, hashText } from '../hash64.ts'
import type { Boundary } from '../messages/boundaries.ts'
import type { FrontierEntry, IncarnationKey } from '../messages/messages.ts'
import { type ChainedSnapshot, decodeChained, encodeChained } from './chained-snapshot.ts'
import type { Documents } from './documents.ts'
import { byItself, type Via } from './parts.ts'
import type { DocumentReplica } from './replica.ts'
import { hadSeen, readTombstone } from './tombstone.ts'

/** A fixed hash key: derived actor names must not depend on the cluster secret, which can change. */
const NAMING = hashKey(new Uint8Array(16))

/** The full content of a document that is being carried over to another incarnation. */
interface Content extends ChainedSnapshot {
  readonly key: IncarnationKey
  readonly known: readonly FrontierEntry[]
}

export class PeerDeletions {
  readonly #context: Context
  readonly #documents: Documents

  constructor(context: Context, documents: Documents) {
    this.#context = context
    this.#documents = documents
  }

  /**
   * Deletes a loaded document. Returns false if that is not possible yet, because the next incarnation is still loading
   * or there is no capacity for it. Peers resend the deletion.
   */
  apply(replica: DocumentReplica, tombstone: Uint8Array, via: Via): boolean {
    const documents = this.#documents
    const { document } = replica
    if (document !== undefined && hasUnseenEdits(document, tombstone)) {
      const next = this.#carryOver(replica, tombstone, via)
      if (next === 'not yet') return false
      if (next !== undefined) {
        // Store the successor first. A crash in between leaves the old document intact, and peers resend the deletion.
        replica.awaitsSuccessor = true
        next.whenDurable(() => {
          replica.awaitsSuccessor = false
          documents.writes.writeNext(replica)
        })
      }
    }
    documents.delete(replica, tombstone, { via })
    return true
  }

  /** Returns whether the deleting node had seen all of these parts. Unseen parts must not be acknowledged. */
  hadSeen({ tombstone }: DocumentReplica, parts: readonly Uint8Array[]): boolean {
    try {
      return parts.every((part) => hadSeen(tombstone as Uint8Array, knownOf(part)))
    } catch (error) {
      // Treat a damaged part as seen: it has no content to carry over to the next incarnation.
      if (error instanceof CoreError) return true
      throw error
    }
  }

  /** Merges a replica into its successor and returns the successor, or undefined if the document stays deleted. */
  #carryOver(replica: DocumentReplica, tombstone: Uint8Array, via: Via): DocumentReplica | 'not yet' | undefined {
    const { residents } = this.#documents
    const { successor } = this.#context.options
    let key = successor?.(replica.key)
    if (key === undefined) return undefined
    let content = contentOf(replica)
    const before = [replica]
    for (let end = tombstone; content !== undefined && key !== undefined; key = successor?.(key)) {
      if (hadSeen(end, content.known)) return undefined
      const next = this.#documents.obtain(key)
      if (next === undefined) return 'not yet'
      if (!residents.isReady(next)) {
        residents.whenLoadedBeside(before, next, () => this.#again(replica, tombstone, via))
        return 'not yet'
      }
      before.push(next)
      content = renamed(content, key)
      if (next.tombstone === undefined) return content && this.#take(next, content) ? next : 'not yet'
      end = next.tombstone
    }
    // Cannot carry the content over: it has types unknown to this build, or the derived actor names are taken.
    return 'not yet'
  }

  #again(replica: DocumentReplica, tombstone: Uint8Array, via: Via): void {
    this.#documents.residents.whenLoaded(replica, () => {
      if (replica.tombstone === undefined) this.apply(replica, tombstone, via)
    })
  }

  #take(next: DocumentReplica, content: Content): boolean {
    const via = byItself(this.#context.options.node)
    const { refused, isContested } = this.#documents.take(next, [encodeChained(content)], via)
    this.#documents.residents.forgetIfEmpty(next)
    return refused.length === 0 && !isContested
  }
}

/** A purge of expired content is no edit, and so must not bring a deleted document back. */
function hasUnseenEdits(document: SchemaDoc, tombstone: Uint8Array): boolean {
  const unseen = document.chain().filter((entry) => !hadSeen(tombstone, [entry]))
  if (unseen.length === 0) return false
  const seen = new VersionVector(readTombstone(tombstone)?.seen?.map(({ actor, counter }) => [actor, counter]))
  const isForked = unseen.some(({ actor, counter }) => counter <= seen.get(actor))
  const bundle = isForked ? undefined : document.changesSince(seen)
  return bundle === undefined || !readBundle(bundle).every((change) => isExpiry(openChange(change).header))
}

/** Returns the frontier entry of each actor in a change or snapshot. */
function knownOf(part: Uint8Array): FrontierEntry[] {
  if (!isChange(part)) {
    return decodeChained(part).chains.map(([actor, boundaries]) => ({ actor, ...(boundaries.at(-1) as Boundary) }))
  }
  const { header, check } = readChange(part)
  return [{ actor: header.actor, counter: header.first + header.length - 1, check }]
}

function contentOf({ key, document, histories }: DocumentReplica): Content | undefined {
  const [whole] = histories?.parts() ?? []
  return whole && document && { key, known: document.chain(), ...decodeChained(whole) }
}

/** Renames all actors for another incarnation. Returns undefined on a name collision, which implies an attack. */
function renamed({ key: before, snapshot, chains, known }: Content, key: IncarnationKey): Content | undefined {
  const actors = new Map(known.map(({ actor }) => [actor, successorOf(actor, before)]))
  const renamedActor = (actor: ActorId): ActorId => actors.get(actor) ?? actor
  const branches = [...actors].map(([actor, heir]) => ({ actor, after: 0, check: 0, heir }))
  try {
    return {
      key,
      snapshot: renameBranches(snapshot, branches, key.incarnation),
      chains: chains.map(([actor, boundaries]) => [renamedActor(actor), boundaries] as const),
      known: known.map((entry) => ({ ...entry, actor: renamedActor(entry.actor) })),
    }
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}

/** Derives the actor that owns `actor`'s content in the next incarnation. No node writes as this actor. */
export function successorOf(actor: ActorId, { document, incarnation }: IncarnationKey): ActorId {
  const writer = new Writer(256)
  for (const text of [actor, document, incarnation]) writer.string(text)
  return `${replicaOf(actor)}~${hashText(hash64(NAMING, writer.finish()))}` as ActorId
}
