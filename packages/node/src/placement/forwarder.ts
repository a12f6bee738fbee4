/** Sends requests to the hosts of other nodes, and passes theirs to this node's host. */
import type { Forwarded, ForwardOutcome, PlacedOutput } from '@joinery/sync/placement'
import type { NodeParts } from '../node-parts.ts'

/** Resolves to undefined to decline a request. Must not reject. */
type Serve = (from: string, request: Forwarded) => Promise<Uint8Array | undefined>

export class Forwarder {
  serve: Serve = () => Promise.resolve(undefined)
  readonly #node: NodeParts
  readonly #outcomes = new Map<number, ForwardOutcome>()

  constructor(node: NodeParts) {
    this.#node = node
  }

  async send(to: string, request: Forwarded): Promise<ForwardOutcome> {
    let asked = 0
    await this.#node.ask((ticket) => {
      asked = ticket
      return { type: 'forward', ticket, to, ...request }
    }, false)
    const outcome = this.#outcomes.get(asked) as ForwardOutcome
    this.#outcomes.delete(asked)
    return outcome
  }

  perform(output: Extract<PlacedOutput, { type: 'forwarded' | 'serve' }>): void {
    if (output.type === 'forwarded') {
      this.#outcomes.set(output.ticket, output.outcome)
      this.#node.outcomes.admitted(output.ticket, [])
    } else {
      const { call, from } = output
      void this.serve(from, output).then((response) => this.#node.take({ type: 'served', call, response }))
    }
  }
}
