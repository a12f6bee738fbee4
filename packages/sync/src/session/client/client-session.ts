/** A session for clients without local storage. Its in-memory documents send their changes automatically. */
import type { FieldSpecs } from '@joinery/core'
import { FollowedDocument, type FollowedOptions } from './followed-document.ts'
import type { FollowedEvents } from './remote-types.ts'
import { SyncSession } from './sync-session.ts'

/** A `SyncSession` that keeps its documents in memory and sends their changes automatically. */
export class ClientSession extends SyncSession {
  /** Subscribes to a document on the current connection and all future ones. */
  follow<S extends FieldSpecs>(options: FollowedOptions<S>, events?: FollowedEvents): FollowedDocument<S> {
    const document = new FollowedDocument<S>(options, events)
    this.add(document)
    return document
  }

  override retry<S extends FieldSpecs>(document: FollowedDocument<S>): void {
    super.retry(document)
  }

  /** Unsubscribes from a document and closes it. */
  override unfollow<S extends FieldSpecs>(document: FollowedDocument<S>): void {
    super.unfollow(document)
    document.close()
  }
}
