/** State shared by an engine's components: the current time, the options and the queued outputs. */
import { type Distribution, fullReplication } from './distribution.ts'
import { type HashKey, hashKey } from './hash64.ts'
import { type ReplicationLimits, replicationLimits } from './limits.ts'
import { MessageCodec } from './messages/codec.ts'
import type { Cause, EngineMessage, NodeId } from './messages/messages.ts'
import { ShortChanges } from './messages/short-changes.ts'
import type { NodeOptions, Output } from './ports.ts'

export class Context {
  readonly options: NodeOptions
  readonly limits: ReplicationLimits
  readonly codec: MessageCodec
  readonly hashKey: HashKey
  readonly shortChanges: ShortChanges
  /** Monotonic time in milliseconds, passed by the host with each input. */
  nowMs = 0
  distribution: Distribution = fullReplication
  #outputs: Output[] = []

  constructor(options: NodeOptions) {
    this.options = options
    this.limits = { ...replicationLimits, ...options.limits }
    this.codec = new MessageCodec(options.compression)
    this.hashKey = hashKey(options.digestKey)
    this.shortChanges = new ShortChanges(this.hashKey)
  }

  emit(output: Output): void {
    this.#outputs.push(output)
  }

  send(to: NodeId, message: EngineMessage, cause: Cause | 'control' = 'control'): void {
    this.emit({ type: 'send', to, bytes: this.codec.encode(message), cause })
  }

  take(): readonly Output[] {
    const outputs = this.#outputs
    this.#outputs = []
    return outputs
  }

  /** Randomizes a duration by up to ±20%, so that nodes started together do not act in lockstep. */
  jitter(ms: number): number {
    return Math.round(ms * (0.8 + this.options.random(401) / 1000))
  }
}
