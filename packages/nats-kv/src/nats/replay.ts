import type { JsMsg } from '@nats-io/jetstream'
import { readAhead } from './consume-limits.ts'
import { Follower, type FollowerOptions } from './follower.ts'
import type { Site } from './site.ts'

const MESSAGES_MAX = 256

/** Yields the messages currently in a stream, without waiting for new ones. */
export async function* replay(
  { stream: client, manager, connection, limits }: Site,
  replayed: Pick<FollowerOptions, 'stream' | 'subject' | 'from' | 'headersOnly'>,
): AsyncGenerator<JsMsg> {
  const ahead = readAhead(connection, { bytesMax: limits.readAheadBytes, messagesMax: MESSAGES_MAX })
  for await (const message of new Follower({ ...replayed, client, manager, readAhead: ahead }).read()) {
    if (message !== undefined) yield message
    if (message === undefined || message.info.pending === 0) return
  }
}
