/** Looks up ids of stored document states. Kept out of `JoineryNode` to avoid breaking custom implementations. */
import type { JoineryNode } from './types.ts'

type StateOf = (document: string) => string | undefined

const states = new WeakMap<JoineryNode, StateOf>()

export function registerDurableStates(node: JoineryNode, stateOf: StateOf): void {
  states.set(node, stateOf)
}

/**
 * Returns an id for the stored state of a document without loading it. Equal states have equal ids, even after a
 * restart. Returns undefined if the document does not exist or has changes that are not durable yet.
 */
export function durableStateOf(node: JoineryNode, document: string): string | undefined {
  return states.get(node)?.(document)
}
