/**
 * Connects nodes that run alongside Serf agents. Each node publishes its address as an agent tag, and connects to a few
 * members with that tag. After writes it sends a change notification, and the other nodes compare with it. Changes
 * themselves use the nodes' own connections, because Serf events are small and unreliable.
 *
 * Serf is not trusted: nodes authenticate each connection, and a false notification costs one comparison.
 */
import { backoffMs, equalJitter } from '@joinery/sync/backoff'
import { Contacts } from '../gossip/contacts.ts'
import type { GossipBridge, GossipBridgeOptions } from '../gossip/port.ts'
import { Recurring } from '../gossip/recurring.ts'
import { TransportError } from '../nodes/errors.ts'
import { nodeNameBytesMax } from '../nodes/limits.ts'
import { parseAgentAddress, SerfConnection, type SerfEvent, type SerfMember } from './connection.ts'
import { type SerfLimits, serfLimits } from './limits.ts'

export interface SerfBridgeOptions extends GossipBridgeOptions {
  /** The agent's RPC address, as `HOST:PORT`. */
  readonly agent: string
  /** The agent's `rpc_auth` key. */
  readonly authKey?: string
  /** Name of the Serf tag and user event. Must be the same on all nodes, and not used for anything else. */
  readonly tag: string
  /** Called each time the connection to the agent is established. */
  readonly connected: () => void
  /** Called when the agent is unreachable or refuses a command. Repeats of the same error code are suppressed. */
  readonly failed: (error: TransportError) => void
  readonly limits?: Partial<SerfLimits>
}

/** Connects to the agent, retrying until it responds. Throws `TRANSPORT_ADDRESS`. */
export function serfBridge(options: SerfBridgeOptions): GossipBridge {
  parseAgentAddress(options.agent)
  return new Bridge(options)
}

class Bridge implements GossipBridge {
  readonly #options: SerfBridgeOptions
  readonly #limits: SerfLimits
  readonly #contacts: Contacts
  readonly #notification: Recurring
  readonly #members: Recurring
  #agent: SerfConnection | undefined
  #failures = 0
  /** The error code that was reported last. Cleared on reconnecting. */
  #reported: string | undefined
  #isStopped = false
  /** Whether there are writes that the other nodes have not been notified of. */
  #hasNews = false
  #cancelConnect: () => void = () => {}

  constructor(options: SerfBridgeOptions) {
    this.#options = options
    this.#limits = { ...serfLimits, ...options.limits }
    const { scheduler } = options
    const { doorbellMsMin, membersMsMin, membersMsMax } = this.#limits
    this.#contacts = new Contacts(options, this.#limits)
    this.#notification = new Recurring({
      scheduler,
      msMin: doorbellMsMin,
      msMax: Infinity,
      run: () => this.#notify(),
    })
    this.#members = new Recurring({ scheduler, msMin: membersMsMin, msMax: membersMsMax, run: () => this.#ask() })
    void this.#connect()
  }

  ring(): void {
    if (this.#isStopped) return
    this.#hasNews = true
    this.#notification.ask()
  }

  async stop(): Promise<void> {
    if (this.#isStopped) return
    this.#isStopped = true
    this.#contacts.clear()
    const { scheduler, tag } = this.#options
    const cancelWait = scheduler.after(this.#limits.farewellMsMax, () => this.#cancelConnect())
    await this.#agent?.setTags({}, [tag]).catch(() => {
      // Ignore errors: an unresponsive agent has stopped, so its tags are already gone.
    })
    cancelWait()
    this.#cancelConnect()
    this.#notification.stop()
    this.#members.stop()
  }

  async #connect(): Promise<void> {
    const { agent: address, authKey, scheduler, connected } = this.#options
    const agent = new SerfConnection({
      address,
      scheduler,
      limits: this.#limits,
      ...(authKey !== undefined && { authKey }),
    })
    this.#cancelConnect = () => agent.close()
    let why: TransportError | undefined
    try {
      await agent.open()
      this.#agent = agent
      await this.#begin(agent)
      this.#reported = undefined
      connected()
      const sinceMs = scheduler.nowMs()
      why = await agent.ended
      // Reset the backoff only if the connection stayed up, in case the agent closes every connection immediately.
      if (scheduler.nowMs() - sinceMs >= this.#limits.reconnectMsMax) this.#failures = 0
    } catch (error) {
      if (!(error instanceof TransportError)) throw error
      why = error
    }
    this.#members.stop()
    agent.close()
    this.#agent = undefined
    if (this.#isStopped) return
    if (why !== undefined) this.#failed(why)
    this.#connectAgain()
  }

  /** Reconnects with backoff and jitter, because many agents may have restarted at the same moment. */
  #connectAgain(): void {
    const { scheduler, random } = this.#options
    const waitMs = backoffMs(this.#failures, { minMs: this.#limits.reconnectMsMin, maxMs: this.#limits.reconnectMsMax })
    this.#failures += 1
    this.#cancelConnect = scheduler.after(equalJitter(waitMs, random), () => void this.#connect())
  }

  async #begin(agent: SerfConnection): Promise<void> {
    const { tag, address } = this.#options
    if (address !== '') await agent.setTags({ [tag]: address })
    await agent.stream(`user:${tag}`, (event) => this.#notified(event))
    await agent.stream('member-join,member-update,member-leave,member-failed', () => this.#members.ask())
    this.#members.ask()
    if (this.#hasNews) this.ring()
  }

  #notified({ name, payload }: SerfEvent): void {
    const { tag, node, peers } = this.#options
    if (name === tag && payload !== node && Buffer.byteLength(payload) <= nodeNameBytesMax) peers.doorbell(payload)
  }

  #notify(): void {
    const { tag, node } = this.#options
    if (this.#agent === undefined || !this.#hasNews) return
    this.#hasNews = false
    this.#agent.event(tag, node).catch((error: TransportError) => {
      this.#hasNews = true
      this.#failed(error)
    })
  }

  #ask(): void {
    const { tag, address } = this.#options
    const choose = (members: readonly SerfMember[]): void => {
      const addresses = members.map(({ tags }) => tags.get(tag) ?? '')
      if (!this.#isStopped) this.#contacts.choose(new Set(addresses.filter((each) => each !== '' && each !== address)))
    }
    this.#agent?.members({ status: 'alive', tags: { [tag]: '.+' } }).then(choose, this.#failed)
  }

  /** Reports a failure without duplicates: a closed connection fails all its commands with the same error. */
  #failed = (error: TransportError): void => {
    if (this.#isStopped || error.code === this.#reported) return
    this.#reported = error.code
    this.#options.failed(error)
  }
}
