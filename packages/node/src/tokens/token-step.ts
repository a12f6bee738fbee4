/** One operation in a chain: it takes a token, waits for its documents, and issues the next token. */
import { pushTo } from '@joinery/core/internal'
import type { Mark } from '@joinery/sync/tokens'
import { DocumentGuard } from './document-guard.ts'
import { TokenError } from './errors.ts'
import { decodeTokens, encodeToken, incompleteToken } from './format.ts'
import type { TokenHost } from './host.ts'
import type { TokenOptions } from './types.ts'
import { codeOf, type Deadline } from './waiters.ts'

type DocumentTest = (document: string) => boolean

export class TokenStep {
  readonly deadline: Deadline
  /** The marks that the operation must see. */
  readonly given: readonly Mark[]
  /** The owner that has served the operation, for each placed document of a view. */
  readonly answeredBy: Map<string, string> = new Map()
  readonly #host: TokenHost
  readonly #guards = new Map<string, DocumentGuard>()

  /** @param marks apply if there is no token. */
  constructor(host: TokenHost, { after, ...options }: TokenOptions, marks: readonly Mark[] = []) {
    this.#host = host
    this.deadline = host.waiters.deadline(options)
    this.given = after === undefined ? marks : decodeTokens(after, host.parts.options.digestKey)
    this.adopt(this.given, [])
  }

  /** Adds marks. Those of the `replaced` documents are known to include the present ones. */
  adopt(marks: readonly Mark[], replaced: readonly string[]): void {
    for (const document of replaced) this.#guards.delete(document)
    const byDocument = new Map<string, Mark[]>()
    for (const mark of marks) pushTo(byDocument, mark.document, mark)
    for (const [document, own] of byDocument) this.guard(document).add(own)
  }

  /** Throws the reason of an aborted signal. */
  remainingMs(): number {
    this.deadline.signal?.throwIfAborted()
    return Math.max(0, this.deadline.atMs - this.#host.parts.options.scheduler.nowMs())
  }

  documents(): string[] {
    return [...this.#guards.keys()]
  }

  guard(document: string): DocumentGuard {
    const guard = this.#guards.get(document) ?? new DocumentGuard(this.#host, document)
    this.#guards.set(document, guard)
    return guard
  }

  /** Waits for the documents in turn, so that an operation counts as one waiter and causes one load at a time. */
  async wait(isSkipped: DocumentTest): Promise<void> {
    for (const [document, guard] of this.#guards) if (!isSkipped(document)) await guard.reach(this.deadline)
  }

  /** Like `wait`, and also waits until a view shows the documents. */
  async waitForView(isStale: DocumentTest, isSkipped: DocumentTest = () => false): Promise<void> {
    await this.wait(isSkipped)
    await this.waitUntilFresh(
      this.documents().filter((document) => !isSkipped(document)),
      isStale,
    )
  }

  async waitUntilFresh(documents: readonly string[], isStale: DocumentTest): Promise<void> {
    for (const document of documents) {
      await this.#host.waiters.retry(document, this.deadline, async () => {
        if (isStale(document)) throw new TokenError('TOKEN_TIMEOUT', `${JSON.stringify(document)} is still being read`)
      })
    }
  }

  /** Returns all marks, with the present state of `documents`. */
  async marksAfter(documents: readonly string[]): Promise<Mark[]> {
    const deadline = this.#host.waiters.deadline()
    for (const document of new Set(documents)) await this.guard(document).reach(deadline, true)
    return (await Promise.all([...this.#guards.values()].map((guard) => guard.marks()))).flat()
  }

  /** Issues the next token, adding the present state of `documents`. */
  issue(documents: readonly string[] = []): Promise<string> {
    return this.issueWith(() => this.marksAfter(documents))
  }

  async issueWith(marks: () => Promise<readonly Mark[]>): Promise<string> {
    try {
      return encodeToken(await marks(), this.#host.parts.options.digestKey)
    } catch (error) {
      const code = codeOf(error)
      if (typeof code !== 'string') throw error
      // The operation has succeeded, and a rejection would make callers repeat it. The token reports the failure.
      return incompleteToken(code)
    }
  }
}
