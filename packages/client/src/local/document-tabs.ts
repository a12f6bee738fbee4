import type { ActorId } from '@joinery/core'
import type { Peers } from '@joinery/sync'
import type { OpenStorage } from './storage-provider.ts'
import type { ReadOn, StoredDocument } from './stored-document.ts'

/** The other tabs that have a document open. */
export interface DocumentTabs {
  /** Runs `work` while no other tab reads or writes the stored document. */
  exclusively(work: () => Promise<void>): Promise<void>
  readonly readOn: ReadOn
  /** Locks an earlier actor that is free, if there is one. */
  claim(storage: OpenStorage): Promise<ActorId | undefined>
  /** Locks the actor of a new state, so that other tabs neither reuse it nor take its edits for left behind. */
  enter(): void
  /** Called before a round writes, when the replica has everything that is stored. */
  beforeWrite(stored: StoredDocument): void
  /** Runs a task at that point of the next round. */
  schedule(task: () => void): void
  /** Marks the presence of the other tabs as absent, because they are not peers. */
  withoutTabs(peers: Peers['peers']): Peers['peers']
  /** Sets this tab's presence. */
  present(state: Uint8Array): void
  close(): void
}
