/** Stable error codes used by the agent and the command-line tools. */
export type NatsKvErrorCode =
  /** No server responds at the address, or it runs without JetStream. */
  | 'NATS_KV_UNREACHABLE'
  /** The server is older than NATS 2.11. */
  | 'NATS_KV_SERVER_OLD'
  /** The NATS user lacks a required permission. */
  | 'NATS_KV_FORBIDDEN'
  /** The bucket does not exist. */
  | 'NATS_KV_BUCKET_MISSING'
  /** The bucket has TTLs, or limits that discard old entries. The agent stops. */
  | 'NATS_KV_BUCKET_EXPIRES'
  /** The bucket mirrors or sources another bucket, so it cannot be written at this site. */
  | 'NATS_KV_BUCKET_COPIED'
  /** The bucket was deleted, recreated or rolled back while in use. Agents and watches stop. */
  | 'NATS_KV_BUCKET_REMADE'
  /** Another agent is running for the bucket at this site, and this one cannot be its standby. */
  | 'NATS_KV_AGENT_RUNS'
  /** Another site already uses this node id. The agent stops. */
  | 'NATS_KV_NODE_TAKEN'
  /** Another agent has taken over the bucket at this site. This one stops. */
  | 'NATS_KV_REPLACED'
  /** The operation stream, its consumer or the stored clock was not created by an agent for this bucket. */
  | 'NATS_KV_STREAM'
  /** The operation stream or its consumer was deleted while the agent was running. The agent stops. */
  | 'NATS_KV_STREAM_GONE'
  /** A message is not a valid operation. It is counted and skipped. */
  | 'NATS_KV_OPERATION'
  /** The bucket rejected a write. The agent tries again. */
  | 'NATS_KV_REFUSED'
  /** A value is larger than the server or bucket allows. Nothing was written. */
  | 'NATS_KV_TOO_LARGE'
  /** No agent has ever run for the bucket at this site. */
  | 'NATS_KV_AGENT_MISSING'

/** The suggested fix for each error code. */
export const natsKvAdvice: Readonly<Record<NatsKvErrorCode, string>> = {
  NATS_KV_UNREACHABLE: 'Check --nats-url and the credentials, and that JetStream is enabled on the server.',
  NATS_KV_SERVER_OLD: 'Upgrade nats-server at every site.',
  NATS_KV_FORBIDDEN: 'Grant the permission on the server, or switch user with --creds, --nkey or --user.',
  NATS_KV_BUCKET_MISSING: 'Check the name, or create the bucket with joinery nats-kv sync.',
  NATS_KV_BUCKET_EXPIRES:
    'Remove the setting; keys that expired are then deleted at all sites. Or delete the bucket to fetch it anew.',
  NATS_KV_BUCKET_COPIED: 'Use a separate bucket at each site, not a mirror.',
  NATS_KV_BUCKET_REMADE: 'Restart the agent to continue with the current bucket.',
  NATS_KV_AGENT_RUNS:
    'Stop the other agent first, or start this one with the same --node-id and without --standby=false.',
  NATS_KV_NODE_TAKEN: 'Use a different --node-id at each site.',
  NATS_KV_REPLACED: 'Start the agent without --standby=false, so that it waits as a standby.',
  NATS_KV_STREAM: 'Use another --rep-stream, or a different --durable for each bucket.',
  NATS_KV_STREAM_GONE: 'Restart the agent: it recreates the stream and consumer, and the sites resync.',
  NATS_KV_OPERATION: 'Publish a JSON object with "op" (put or delete), "bucket", "key", "value", "ts" and "node_id".',
  NATS_KV_REFUSED: 'Check the bucket limits and the storage available to the NATS server.',
  NATS_KV_TOO_LARGE: 'Raise max_payload on the server, or the maximum value size of the bucket, at every site.',
  NATS_KV_AGENT_MISSING: 'Start an agent with joinery nats-kv sync.',
}

/** An error of the NATS KV agent or its tools, with a stable code and advice for the operator. */
export class NatsKvError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'NatsKvError'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  readonly code: NatsKvErrorCode

  constructor(code: NatsKvErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }

  /** What to do about the error. */
  get advice(): string {
    return natsKvAdvice[this.code]
  }
}
