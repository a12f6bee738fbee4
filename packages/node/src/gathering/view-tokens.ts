/** Tokens for hosts that serve reads from a view. The marks of a placed document are checked and made by its owner. */
import { pushTo } from '@joinery/core/internal'
import type { Mark } from '@joinery/sync/tokens'
import { TokenError } from '../tokens/errors.ts'
import { TokenStep } from '../tokens/token-step.ts'
import type { TokenOptions, ViewTokens } from '../tokens/types.ts'
import type { Gatherer } from './gatherer.ts'

/** @param documentsOf returns the documents of a scope, or all documents. */
export function viewTokens<Scope extends object>(
  gatherer: Gatherer,
  documentsOf: (scope: Scope | undefined) => readonly string[],
): ViewTokens<Scope> {
  const { host, view, reach } = gatherer
  const isPlaced = (document: string): boolean => gatherer.isSharded && view.documents.has(document)
  const marks = gatherer.define('marks', {
    kind: 'query',
    run: (common: readonly string[], held) => new TokenStep(host, {}).marksAfter([...held, ...common]),
  })

  const begin = async (options: TokenOptions): Promise<TokenStep> => {
    const step = new TokenStep(host, options)
    await step.waitForView(view.isStale, isPlaced)
    return step
  }

  /** Asks the nodes that have served an operation for their state. They may also have written to common documents. */
  const remoteMarks = async (step: TokenStep, documents: readonly string[]): Promise<Mark[]> => {
    const byNode = new Map<string | undefined, string[]>()
    for (const document of documents.filter(isPlaced)) pushTo(byNode, step.answeredBy.get(document), document)
    const common = documents.filter((document) => !isPlaced(document))
    const all = [...byNode].map(async ([node, placed]) => {
      if (node === undefined) return gatherer.whole(await gatherer.gather(marks, placed, () => [], step)).flat()
      const found = await gatherer.askNode(marks, { node, documents: placed }, common)
      if (found === undefined) throw new TokenError('TOKEN_TIMEOUT', `${node} has not reported its state`)
      return found
    })
    return (await Promise.all(all)).flat()
  }

  return {
    async wait(token, options) {
      // A missing token must be refused, not treated as the start of a chain.
      const step = await begin({ ...options, after: token ?? '' })
      const placed = step.documents().filter(isPlaced)
      if (placed.length > 0) gatherer.whole(await gatherer.gather(reach, placed, () => null, step))
    },
    async run(operation, { scope, ...options } = {}) {
      const step = await begin(options)
      const value = await operation(step)
      const documents = documentsOf(typeof scope === 'function' ? scope(value) : scope)
      const token = await step.issueWith(async () => {
        step.adopt(await remoteMarks(step, documents), documents.filter(isPlaced))
        return await step.marksAfter(documents.filter((document) => !isPlaced(document)))
      })
      return { value, token }
    },
  }
}
