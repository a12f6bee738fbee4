/** Brings all owners of a document up to date with this node, and this node with them. */
import { TokenStep } from '../tokens/token-step.ts'
import type { Gatherer } from './gatherer.ts'

/**
 * Resolves to false if an owner has not taken part.
 * @param common documents that all nodes store, of which the owners must also have what this node has.
 */
export type OwnerSync = (document: string, common: readonly string[]) => Promise<boolean>

/** @param settled resolves when the writes that an owner has begun so far have ended. */
export function ownerSync(gatherer: Gatherer, settled: () => Promise<void>): OwnerSync {
  const { host } = gatherer
  const marksOf = (documents: readonly string[]) => new TokenStep(host, {}).marksAfter(documents)
  const sync = gatherer.define('sync', {
    kind: 'query',
    run: (_: null, held) => settled().then(() => marksOf(held)),
  })
  return async (document, common) => {
    const documents = [document]
    const own = await marksOf([document, ...common])
    const asked = gatherer.ownersOf(document).all.map((node) => gatherer.askNode(sync, { node, documents }, null, own))
    const theirs = await Promise.all(asked)
    if (!theirs.every((marks) => marks !== undefined)) return false
    const { node } = host.parts.options
    return (await gatherer.askNode(sync, { node, documents }, null, theirs.flat())) !== undefined
  }
}
