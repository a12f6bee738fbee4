/** An agent that waits while another one serves the bucket, takes over from it, and waits again if it is replaced. */
import { setTimeout as delay } from 'node:timers/promises'
import { NatsKvError } from './errors.ts'
import { isFinal } from './nats/nats-errors.ts'
import { noOperations } from './nats/operation-reader.ts'
import { NO_BACKLOG } from './nats/operation-stream.ts'
import type { AgentOptions } from './options.ts'
import { RunningAgent } from './running-agent.ts'
import type { AgentStatus } from './status.ts'

const RETRY_MS = 1_000

type State =
  | { readonly name: 'waiting' | 'serving' | 'stopped' }
  /** The last attempt has ended, and there is no connection for the next one yet. */
  | { readonly name: 'reconnecting'; readonly trouble?: string }

export class Standby {
  readonly failed: Promise<never>
  readonly #options: AgentOptions
  /** The agent of the current attempt. Each attempt has a new one, because a replaced agent's state is outdated. */
  #agent: RunningAgent
  #state: State = { name: 'waiting' }

  /** Resolves once the agent either serves or waits. */
  static start(agent: RunningAgent, options: AgentOptions): Promise<Standby> {
    return new Promise((resolve, reject) => {
      const standby: Standby = new Standby(agent, options, () => resolve(standby))
      standby.failed.catch(reject)
    })
  }

  private constructor(agent: RunningAgent, options: AgentOptions, onSettled: () => void) {
    this.#agent = agent
    this.#options = options
    this.failed = this.#run(onSettled)
  }

  async status(): Promise<AgentStatus> {
    if (this.#state.name === 'serving') return await this.#agent.status()
    const trouble = this.trouble()
    const counts = { clock: 0, keys: 0, tombstones: 0, kept: 0, overrides: 0, operations: noOperations() }
    return {
      isStandby: true,
      ...this.#agent.identity(),
      ...(trouble !== undefined && { trouble }),
      ...NO_BACKLOG,
      ...counts,
      peers: [],
    }
  }

  trouble(): string | undefined {
    return this.#state.name === 'reconnecting' ? this.#state.trouble : this.#agent.trouble()
  }

  async stop(): Promise<void> {
    this.#state = { name: 'stopped' }
    await this.#agent.stop()
  }

  async #run(onSettled: () => void): Promise<never> {
    while (this.#state.name !== 'stopped') {
      try {
        await this.#attempt(onSettled)
      } catch (error) {
        if (!this.#enter({ name: 'reconnecting', ...troubleOf(error) })) break
        await this.#agent.stop()
        if (!isTemporary(error)) throw error
        this.#options.logger.warn({ err: error }, 'the agent returns to standby')
        await delay(RETRY_MS)
      }
    }
    return await new Promise<never>(() => {})
  }

  /** Waits for the bucket and serves it. Rejects when that ends. */
  async #attempt(onSettled: () => void): Promise<void> {
    if (this.#state.name === 'reconnecting') this.#agent = await RunningAgent.open(this.#options)
    if (!this.#enter({ name: 'waiting' })) return await this.#agent.stop()
    await this.#agent.start((ownership) => ownership.succeed(onSettled))
    this.#enter({ name: 'serving' })
    onSettled()
    await this.#agent.failed
  }

  /** Changes the state. Returns false if the agent has been stopped. */
  #enter(state: State): boolean {
    if (this.#state.name === 'stopped') return false
    this.#state = state
    return true
  }
}

/** A takeover often coincides with the failure of a NATS server, so a standby outlasts those too. */
function isTemporary(error: unknown): boolean {
  if (!(error instanceof NatsKvError)) return !isFinal(error)
  return error.code === 'NATS_KV_REPLACED' || error.code === 'NATS_KV_UNREACHABLE'
}

function troubleOf(error: unknown): { readonly trouble?: string } {
  const isReplaced = error instanceof NatsKvError && error.code === 'NATS_KV_REPLACED'
  return isReplaced ? {} : { trouble: error instanceof Error ? error.message : `${error}` }
}
