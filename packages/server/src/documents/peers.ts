/** The interface to other servers on the store, implemented in `peers/`. Without it, servers work independently. */
import type { DocumentHead, DocumentKey, HostedDocument, LogEntry, PresenceBoard } from '@joinery/sync'

/** A document that has subscribers. */
export interface FollowedDocument {
  readonly key: DocumentKey
  readonly presence: PresenceBoard
  /** Whether the document is missing from the store although a client of this server had received it. */
  readonly isLost: boolean
  retain(): void
  release(): void
}

export type Submit = HostedDocument['submit']

export interface Peers {
  /** Returns a submit function that forwards changes to the server assigned to the document, or calls `store`. */
  routed(document: FollowedDocument, store: Submit): Submit
  /** Reports that the document has local subscribers, until `idle` is called. */
  followed(document: FollowedDocument): void
  idle(document: FollowedDocument): void
  /** Reports changes that this server has committed. */
  stored(head: DocumentHead, entries: readonly LogEntry[], sources: readonly object[] | undefined): void
  /**
   * Called when the store reports a commit by the server identified by `seat`. Returns true if that server is expected
   * to send the changes directly. The store is then read only if they do not arrive.
   */
  expects(key: DocumentKey, version: number, seat: string | undefined): boolean
}
