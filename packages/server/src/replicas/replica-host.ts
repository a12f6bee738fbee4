/** The port to a node whose documents are served over HTTP. Its methods reject with the error codes of nodes. */
import type { Doc } from '@joinery/core'

export interface ReplicaHost {
  read<T>(id: string, look: (doc: Doc) => T): Promise<T>
  /** Calls `write` inside a change, on an empty document if there is none. */
  edit(id: string, write: (doc: Doc) => void): Promise<unknown>
  delete(id: string): Promise<unknown>
  /** Returns the ids of all documents, or rejects if some are out of reach. */
  list(): Promise<readonly string[]>
  /** Calls a listener whenever a document may have changed. Returns a function that unsubscribes. */
  watch(id: string, listener: () => void): () => void
}
