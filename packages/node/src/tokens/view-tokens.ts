/** Tokens for hosts that store all documents and serve reads from a view of them. Not part of the public API. */
import type { JoineryNode } from '../types.ts'
import { TokenError } from './errors.ts'
import { hostOf } from './host.ts'
import { TokenStep } from './token-step.ts'
import type { TokenOptions, ViewTokens } from './types.ts'

interface View<Scope> {
  /** Returns the documents of a scope, or all documents. */
  readonly documentsOf: (scope: Scope | undefined) => readonly string[]
  /** Returns whether the view may lag behind a document. */
  readonly isStale: (document: string) => boolean
}

export function viewTokens<Scope extends object>(
  node: JoineryNode,
  { documentsOf, isStale }: View<Scope>,
): ViewTokens<Scope> {
  const host = hostOf(node)
  const begin = async (options: TokenOptions): Promise<TokenStep> => {
    const step = new TokenStep(host, options)
    await step.wait()
    for (const document of step.documents()) {
      await host.waiters.retry(document, step.deadline, async () => {
        if (isStale(document)) throw new TokenError('TOKEN_TIMEOUT', `${JSON.stringify(document)} is still being read`)
      })
    }
    return step
  }
  return {
    async wait(token, options) {
      // A missing token must be refused, not treated as the start of a chain.
      await begin({ ...options, after: token ?? '' })
    },
    async run(operation, { scope, ...options } = {}) {
      const step = await begin(options)
      const value = await operation()
      return { value, token: await step.issue(documentsOf(typeof scope === 'function' ? scope(value) : scope)) }
    },
  }
}
