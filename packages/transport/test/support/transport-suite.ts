/**
 * The conformance test suite for transports between nodes.
 *
 * ```ts
 * import { describe, test } from 'vitest'
 *
 * testNodeTransport({ name: 'tcp', runner: { describe, test }, network: () => tcpNetwork() })
 * ```
 *
 * It works with `describe` and `test` from vitest, `node:test` or mocha.
 */
import { connectionCases } from './connection-cases.ts'
import { messageCases } from './message-cases.ts'
import { Bench, type SuiteNetwork } from './suite-node.ts'

/** The part of a test framework that the suite calls. */
export interface TransportTestRunner {
  readonly describe: (name: string, define: () => void) => unknown
  readonly test: (name: string, run: () => Promise<void>) => unknown
}

export interface TransportSuiteOptions {
  readonly name: string
  readonly runner: TransportTestRunner
  /** Creates an empty network for one test case. */
  readonly network: () => SuiteNetwork
}

export function testNodeTransport({ name, runner, network }: TransportSuiteOptions): void {
  runner.describe(`transport between nodes: ${name}`, () => {
    for (const each of [...messageCases, ...connectionCases]) {
      runner.test(each.name, async () => {
        const bench = new Bench(network())
        try {
          await each.run(bench)
        } finally {
          await bench.close()
        }
      })
    }
  })
}
