/**
 * Renames branches: assigns an actor's changes from the fork onwards to a new actor. This rewrites the document state,
 * so it needs no log of the branch or of the changes that depend on it.
 */
import { CoreError } from '@joinery/core'
import { type Branch, renameBranches } from '@joinery/core/branches'
import type { Context } from '../../context.ts'
import { encodeChained } from '../../documents/chained-snapshot.ts'
import type { Documents } from '../../documents/documents.ts'
import { byItself } from '../../documents/parts.ts'
import type { DocumentReplica } from '../../documents/replica.ts'
import { renamedActorsMax } from '../../limits.ts'
import { chainsOf } from './chained-histories.ts'

export class BranchRenaming {
  readonly #context: Context
  readonly #documents: Documents

  constructor(context: Context, documents: Documents) {
    this.#context = context
    this.#documents = documents
  }

  /** Renames branches once the replica has no pending writes. `find` returns the branches still to be renamed. */
  rename(replica: DocumentReplica, find: () => readonly Branch[]): void {
    if (find().length === 0) return
    this.#documents.residents.whenStored(replica, () => {
      const branches = find()
      if (branches.length > 0) this.#rename(replica, branches)
    })
  }

  /** Switches this node to a new actor if its current one has forked. */
  replaceForkedActor(replica: DocumentReplica): void {
    if (!chainsOf(replica)?.isForked()) return
    this.#documents.residents.whenStored(replica, () => {
      const isNew = chainsOf(replica)?.isForked() && this.#documents.residents.reopen(replica)
      if (isNew) this.#context.emit({ type: 'renewed', life: replica.key })
    })
  }

  #rename(replica: DocumentReplica, branches: readonly Branch[]): void {
    const { document, key } = replica
    const chains = chainsOf(replica)
    if (document === undefined || chains === undefined) return
    if (chains.renamedActors.size + branches.length > renamedActorsMax) return
    const snapshot = renamed(replica, branches)
    if (snapshot === undefined) return
    const whole = encodeChained({ chains: chains.allWithout(branches), snapshot })
    const isOwn = branches.some(({ actor }) => actor === document.actor.id)
    this.#documents.residents.replace(replica, [whole], isOwn ? 'new' : 'own')
    replica.rewrites += 1
    const via = byItself(this.#context.options.node)
    this.#documents.writes.stage(replica, [{ bytes: whole, knows: [], headers: [], via }])
    this.#context.emit({ type: 'changed', life: key, headers: [] })
    if (isOwn) this.#context.emit({ type: 'renewed', life: key })
  }
}

/**
 * Returns a snapshot with the branches renamed. Returns undefined if the document has unknown types, or if a malicious
 * member has already written under one of the new names.
 */
function renamed(replica: DocumentReplica, branches: readonly Branch[]): Uint8Array | undefined {
  const snapshot = replica.snapshot()
  try {
    return snapshot && renameBranches(snapshot, branches)
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}
