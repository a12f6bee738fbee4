import type { StreamInfo } from '@nats-io/jetstream'

/** Distinguishes a stream from later ones with the same name. */
export interface StreamIdentity {
  readonly created: string
  readonly last: number
}

export function identityOf({ created, state }: StreamInfo): StreamIdentity {
  return { created, last: state.last_seq }
}

/** False if the stream was recreated or has lost its last messages, which invalidates known sequence numbers. */
export function isSameStream(before: StreamIdentity, now: StreamIdentity): boolean {
  return now.created === before.created && now.last >= before.last
}
