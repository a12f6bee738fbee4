/** One operation in a chain: it takes a token, waits for its documents, and issues the next token. */
import { pushTo } from '@joinery/core/internal'
import type { Mark } from '@joinery/sync/tokens'
import { DocumentGuard } from './document-guard.ts'
import { decodeTokens, encodeToken, incompleteToken } from './format.ts'
import type { TokenHost } from './host.ts'
import type { TokenOptions } from './types.ts'
import { codeOf, type Deadline } from './waiters.ts'

export class TokenStep {
  readonly deadline: Deadline
  readonly #host: TokenHost
  readonly #guards = new Map<string, DocumentGuard>()

  constructor(host: TokenHost, { after, ...options }: TokenOptions) {
    this.#host = host
    this.deadline = host.waiters.deadline(options)
    const marks = after === undefined ? [] : decodeTokens(after, host.parts.options.digestKey)
    const byDocument = new Map<string, Mark[]>()
    for (const mark of marks) pushTo(byDocument, mark.document, mark)
    for (const [document, own] of byDocument) this.#guards.set(document, new DocumentGuard(host, document, own))
  }

  documents(): string[] {
    return [...this.#guards.keys()]
  }

  guard(document: string): DocumentGuard {
    const guard = this.#guards.get(document) ?? new DocumentGuard(this.#host, document, [])
    this.#guards.set(document, guard)
    return guard
  }

  /** Waits for the documents in turn, so that an operation counts as one waiter and causes one load at a time. */
  async wait(except?: string): Promise<void> {
    for (const [document, guard] of this.#guards) if (document !== except) await guard.reach(this.deadline)
  }

  /** Issues the next token, adding the present state of `documents`. */
  async issue(documents: readonly string[] = []): Promise<string> {
    const { waiters, parts } = this.#host
    const deadline = waiters.deadline()
    try {
      for (const document of new Set(documents)) await this.guard(document).reach(deadline, true)
      const marks = await Promise.all([...this.#guards.values()].map((guard) => guard.marks()))
      return encodeToken(marks.flat(), parts.options.digestKey)
    } catch (error) {
      const code = codeOf(error)
      if (typeof code !== 'string') throw error
      // The operation has succeeded, and a rejection would make callers repeat it. The token reports the failure.
      return incompleteToken(code)
    }
  }
}
