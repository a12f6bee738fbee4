/** Encodes a feed's updates as short (delta-encoded) bundles, once for all followers. */
import { type ActorId, isSnapshot, readBundle, replicaOf, type ShortBundle, ShortBundleWriter } from '@joinery/core'
import { encodingsOf, type Feed, type FeedUpdate } from './feed.ts'

/** The encoder of each feed. Not a member of `Feed`, so that the public type does not change. */
const byFeed = new WeakMap<Feed, ShortUpdates>()

/** Returns the short-bundle encoder of a feed, creating it on first use. */
export function shortUpdatesOf(feed: Feed): ShortUpdates {
  let updates = byFeed.get(feed)
  if (updates === undefined) {
    updates = new ShortUpdates()
    byFeed.set(feed, updates)
  }
  return updates
}

export class ShortUpdates {
  readonly #writer = new ShortBundleWriter()

  /**
   * Returns the payload of an update for one follower.
   * @param since the version since which the follower has received every update except its own.
   * @param actor the follower's actor; empty for a read-only client.
   */
  of(update: FeedUpdate, since: number, actor: string): Uint8Array {
    if (isSnapshot(update.payload)) return update.payload
    const forms = encodingsOf(update)
    forms.short ??= this.#writer.write(readBundle(update.payload), update.from)
    const { short } = forms
    if (short.needs >= since && !isOwn(short, actor)) return short.bytes
    forms.alone ??= new ShortBundleWriter().write(readBundle(update.payload), update.from).bytes
    return forms.alone
  }
}

/** Whether a bundle refers to the follower's own changes, which are never echoed back to it. */
function isOwn({ authors }: ShortBundle, actor: string): boolean {
  if (actor === '') return false
  const own = replicaOf(actor as ActorId)
  for (const author of authors) if (replicaOf(author) === own) return true
  return false
}
