/**
 * The agent of one site. It watches the bucket, publishes user writes to the other sites, and applies theirs. `merge/`
 * resolves conflicts, `nats/` accesses buckets and streams, and `peers/` finds writes lost in transit.
 */
import type { AgentOptions } from './options.ts'
import { RunningAgent } from './running-agent.ts'
import { Standby } from './standby.ts'
import type { AgentStatus } from './status.ts'

/** An agent that has been started. */
export interface Agent {
  /** Returns the agent's backlog, operation counts and peers. */
  status(): Promise<AgentStatus>
  /** Returns the reason that replication is blocked, such as rejected credentials, or undefined if it is healthy. */
  trouble(): string | undefined
  /** Rejects when the agent has to stop, for instance because another one has taken over. */
  readonly failed: Promise<never>
  /** Stops the agent. Unfinished work is resumed at the next start. */
  stop(): Promise<void>
}

/**
 * Starts an agent. Resolves once it has published all writes made while no agent ran, or has begun to wait as a
 * standby. Throws a `NatsKvError`.
 */
export async function startAgent(options: AgentOptions): Promise<Agent> {
  const agent = await RunningAgent.open(options)
  if (options.standby ?? true) return await Standby.start(agent, options)
  await agent.start((ownership) => ownership.claim())
  return agent
}
