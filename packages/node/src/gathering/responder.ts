/** The owner's side: runs an operation once this node holds its documents, and has the changes of its token. */
import type { Forwarded, Holdings } from '@joinery/sync/placement'
import { addRemarks, type Remarks, withRemarks } from '../remarks.ts'
import { lossesOf } from '../roster/roster-host.ts'
import { TokenError } from '../tokens/errors.ts'
import type { TokenHost } from '../tokens/host.ts'
import { TokenStep } from '../tokens/token-step.ts'
import { codeOf } from '../tokens/waiters.ts'
import { decodeRequest, encode, type Request, type Response } from './messages.ts'
import type { Failure, Operation, View } from './types.ts'

/** The longest wait in one request. The call itself is given up after 10 s. */
export const WAIT_MS_MAX = 5_000

export class Responder {
  readonly operations: Map<string, Operation> = new Map()
  readonly #host: TokenHost
  readonly #view: View
  readonly #holdings: Holdings

  constructor(host: TokenHost, view: View, holdings: Holdings) {
    this.#host = host
    this.#view = view
    this.#holdings = holdings
  }

  /** Serves another node. Declines what it does not understand. */
  async serve(from: string, { kind, request: bytes }: Forwarded): Promise<Uint8Array | undefined> {
    const request = decodeRequest(bytes)
    if (request === undefined || this.operations.get(request.operation)?.kind !== kind) return undefined
    if (!request.documents.every((document) => this.#view.documents.has(document))) return undefined
    const lostShards = () => lossesOf(this.#host.node).get(this.#host.parts.options.node)
    const remarks: Remarks = { isBehind: false }
    return await withRemarks(remarks, () => this.respond(from, request)).then(
      (response) => encode({ ...response, remarks, lostShards: lostShards() }),
      (error: unknown) =>
        // Another owner can answer for a node that is stopping.
        kind === 'query' && codeOf(error) === 'NODE_STOPPED'
          ? undefined
          : encode({ lacking: [], remarks, failure: failureOf(error) }),
    )
  }

  /** Throws the errors of the operation, and `TokenError` before it has run. */
  async respond(from: string, request: Request): Promise<Response> {
    const operation = this.operations.get(request.operation) as Operation<unknown>
    const holds = (document: string): boolean => {
      const standing = this.#holdings.standingOf(document)
      const isFit = standing === 'current' || (standing === 'best' && request.acceptsBehind)
      return isFit && this.#host.node.storeLost === undefined && this.#holdings.has(document, from)
    }
    if (request.fetch) await this.#fetch(request.documents.filter((document) => !this.#holdings.has(document, from)))
    if (request.marks.length > 0 || request.documents.some(this.#view.isStale)) {
      await this.#catchUp(request.documents.filter(holds), request)
    }
    const [held, lacking]: [string[], string[]] = [[], []]
    for (const document of request.documents) {
      ;(holds(document) && !this.#view.isStale(document) ? held : lacking).push(document)
    }
    if (held.length === 0) return { lacking }
    addRemarks({ isBehind: held.some((document) => this.#holdings.standingOf(document) !== 'current') })
    const running = operation.run(request.argument, held)
    if (!(running instanceof Promise)) return { lacking, result: running }
    const hasMoved = (): boolean => operation.kind === 'query' && !held.every(holds)
    try {
      const result: unknown = await running
      if (!hasMoved()) return { lacking, result }
    } catch (error) {
      if (!hasMoved()) throw error
    }
    return { lacking: request.documents }
  }

  async #fetch(documents: readonly string[]): Promise<void> {
    await this.#host.parts.ask((ticket) => ({ type: 'fetch', ticket, documents }), false)
  }

  /** Waits for the marks, and until the view shows the stored documents. */
  async #catchUp(held: readonly string[], { marks, waitMs }: Request): Promise<void> {
    const view = this.#view
    const own = marks.filter(({ document }) => held.includes(document) || !view.documents.has(document))
    if (own.length > 0 && held.length > 0) {
      const step = new TokenStep(this.#host, { timeoutMs: Math.min(waitMs, WAIT_MS_MAX) }, own)
      await step.waitForView(view.isStale)
    }
    const stale = held.filter(view.isStale)
    if (stale.length === 0) return
    await new TokenStep(this.#host, { timeoutMs: WAIT_MS_MAX / 2 })
      .waitUntilFresh(stale, view.isStale)
      .catch((error) => {
        // The response lists documents that stay stale as lacking.
        if (!(error instanceof TokenError)) throw error
      })
  }
}

function failureOf(error: unknown): Failure {
  const { code, message, extra } = Object(error) as Partial<Failure>
  return { code: typeof code === 'string' ? code : undefined, message: message ?? String(error), extra }
}
