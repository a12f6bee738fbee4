/** Sizing and timeouts for JetStream pull requests. */
import type { StreamState } from '@nats-io/jetstream'
import type { NatsConnection } from '@nats-io/transport-node'

/** The default `max_payload` of a server. */
const PAYLOAD_BYTES = 1_024 * 1_024
/** Safety factor: the messages in one batch may be this many times larger than the stream's average. */
const SPREAD = 64
/** The idle heartbeat interval. Missing heartbeats reveal that a restarted server has dropped the pull request. */
const HEARTBEAT_MS = 500

export interface ReadAheadOptions {
  readonly bytesMax: number
  readonly messagesMax: number
}

/** Returns the number of messages to request at once. */
export type ReadAhead = (state?: Pick<StreamState, 'bytes' | 'messages'>) => number

/**
 * Sizes pull requests to stay within the in-flight byte limit, based on the stream's average message size. Without
 * stream state (e.g. after a lost connection), it assumes maximum-size messages, so the limit always holds.
 */
export function readAhead(
  { info }: Pick<NatsConnection, 'info'>,
  { bytesMax, messagesMax }: ReadAheadOptions,
): ReadAhead {
  const payloadMax = info?.max_payload ?? PAYLOAD_BYTES
  return (state) => {
    const bytes = state && Math.min(payloadMax, (SPREAD * state.bytes) / Math.max(1, state.messages))
    return Math.max(1, Math.min(Math.floor(bytesMax / Math.max(1, bytes ?? payloadMax)), messagesMax))
  }
}

/** Pull request options. With these heartbeats, a dropped request is retried after 1 s instead of 30 s. */
export function requestOptions(waitMs: number): { readonly expires: number; readonly idle_heartbeat: number } {
  return { expires: waitMs, idle_heartbeat: Math.min(HEARTBEAT_MS, waitMs / 2) }
}
