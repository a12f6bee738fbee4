/** Carries requests between the hosts of two nodes. Their content is opaque to the engine. */
import type { Respond } from './callee.ts'
import type { PlacedInput } from './ports.ts'
import type { Site } from './site.ts'
import { command, query } from './wire.ts'

const procedures = { query, command }

export class Forwarding {
  readonly #site: Site
  /** The requests that the host is serving. */
  readonly #calls = new Map<number, Respond<Uint8Array>>()
  #lastCall = 0

  constructor(site: Site) {
    this.#site = site
    for (const kind of ['query', 'command'] as const) {
      site.callee.serve(procedures[kind], (from, request, respond) => {
        this.#lastCall += 1
        this.#calls.set(this.#lastCall, respond)
        site.outputs.push({ type: 'serve', call: this.#lastCall, from, kind, request })
      })
    }
  }

  send({ ticket, to, kind, request }: Extract<PlacedInput, { type: 'forward' }>): void {
    this.#site.caller.call(to, procedures[kind], request, (response, isDeclined) => {
      this.#site.outputs.push({ type: 'forwarded', ticket, outcome: response ?? (isDeclined ? 'declined' : 'silent') })
    })
  }

  respond(call: number, response: Uint8Array | undefined): void {
    this.#calls.get(call)?.(response)
    this.#calls.delete(call)
  }
}
