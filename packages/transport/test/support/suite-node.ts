/** Test nodes for the conformance suite. Each wraps a transport and records its events. */
import { deepStrictEqual } from 'node:assert/strict'
import { until } from '../../../../scripts/vitest/until.ts'
import type { NodeTransportLimits } from '../../src/nodes/limits.ts'
import type { NodeTransport } from '../../src/nodes/port.ts'

export interface SuiteTransportOptions {
  readonly node: string
  readonly region: string
  /** Reuses the address of an earlier transport, to simulate a restart. */
  readonly at?: string
  readonly limits?: Partial<Pick<NodeTransportLimits, 'messageBytesMax' | 'waitingBytesMax'>>
}

/** The network of one test case. All of its nodes accept each other. */
export interface SuiteNetwork {
  transport(options: SuiteTransportOptions): NodeTransport
  /** A valid address on which no node is listening. */
  readonly nowhere: string
}

/** A test case for one requirement of the transport contract. */
export interface TransportCase {
  readonly name: string
  readonly run: (bench: Bench) => Promise<void>
}

export function test(name: string, run: TransportCase['run']): TransportCase {
  return { name, run }
}

export interface Received {
  readonly from: string
  readonly bytes: Uint8Array
}

export class SuiteNode {
  readonly name: string
  readonly transport: NodeTransport
  address = ''
  readonly received: Received[] = []
  /** A log of connection events: `+name` when a node connects, and `-name` when it disconnects. */
  readonly events: string[] = []
  readonly refused: string[] = []

  constructor(name: string, transport: NodeTransport) {
    this.name = name
    this.transport = transport
  }

  async open(): Promise<this> {
    this.address = await this.transport.open({
      message: (from, bytes) => void this.received.push({ from, bytes }),
      connected: ({ node }) => void this.events.push(`+${node}`),
      disconnected: (node) => void this.events.push(`-${node}`),
      refused: (code) => void this.refused.push(code),
    })
    return this
  }

  knows(node: string): boolean {
    const isPeer = this.transport.peers().some((peer) => peer.node === node)
    deepStrictEqual(this.transport.reaches(node), isPeer, 'reaches() must agree with peers()')
    return isPeer
  }

  /** Returns the received messages as `sender: message` strings. */
  texts(): string[] {
    return this.received.map(({ from, bytes }) => `${from}: ${new TextDecoder().decode(bytes)}`)
  }

  say(to: string, text: string): boolean {
    return this.transport.send(to, new TextEncoder().encode(text))
  }
}

export class Bench {
  readonly network: SuiteNetwork
  readonly #nodes: SuiteNode[] = []

  constructor(network: SuiteNetwork) {
    this.network = network
  }

  /** Creates and opens a node. */
  node(name: string, options: Partial<SuiteTransportOptions> = {}): Promise<SuiteNode> {
    const transport = this.network.transport({ node: name, region: `region of ${name}`, ...options })
    const node = new SuiteNode(name, transport)
    this.#nodes.push(node)
    return node.open()
  }

  /** Creates two connected nodes. */
  async pair(options: Partial<SuiteTransportOptions> = {}): Promise<[SuiteNode, SuiteNode]> {
    const [a, b] = [await this.node('a', options), await this.node('b', options)]
    a.transport.join(b.address)
    await until(() => a.knows('b') && b.knows('a'), 'both nodes are connected')
    return [a, b]
  }

  async close(): Promise<void> {
    await Promise.all(this.#nodes.map(({ transport }) => transport.close()))
  }
}

export function equal<T>(found: T, expected: T, what: string): void {
  deepStrictEqual(found, expected, what)
}

/** Returns the code of the error that `attempt` throws, or undefined if it does not throw. */
export function codeOf(attempt: () => unknown): unknown {
  try {
    attempt()
    return undefined
  } catch (error) {
    return (error as { readonly code?: unknown }).code
  }
}
