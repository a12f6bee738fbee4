/** A node's documents as an HTTP API uses them: all operations of one request continue the same consistency token. */
import type { Doc } from '@joinery/core'
import { PlacementError } from '@joinery/sync/placement'
import { placementOf } from './placement/registry.ts'
import { hostOf } from './tokens/host.ts'
import { nodeTokens } from './tokens/node-tokens.ts'
import { TokenStep } from './tokens/token-step.ts'
import type { TokenContext, TokenOptions, ViewTokens } from './tokens/types.ts'
import type { JoineryNode } from './types.ts'

export interface ServedDocuments extends Pick<JoineryNode, 'read' | 'delete' | 'watch'> {
  edit(document: string, write: (doc: Doc) => void): Promise<unknown>
  /** Lists the documents of the whole cluster. Rejects with `PLACEMENT_NO_OWNER` if some may be missing. */
  list(): Promise<readonly string[]>
}

/** The `TokenContext` of `requestTokens`. */
interface Chain {
  options: TokenOptions
}

export function requestTokens(node: JoineryNode): ViewTokens<never> {
  const host = hostOf(node)
  return {
    wait: (after, options) => new TokenStep(host, { ...options, after }).wait(() => false),
    async run(operation, options = {}) {
      const chain: Chain = { options }
      const value = await operation(chain)
      return { value, token: chain.options.after ?? (await new TokenStep(host, {}).issue()) }
    },
  }
}

export function servedDocuments(node: JoineryNode, context: TokenContext | undefined): ServedDocuments {
  return {
    ...(context === undefined ? plain(node) : chained(node, context as Chain)),
    watch: (document, listener) => node.watch(document, listener),
    async list() {
      const { documents, unanswered } = await placementOf(node).list()
      if (unanswered.length === 0) return documents
      throw new PlacementError('PLACEMENT_NO_OWNER', `no owner of ${unanswered.length} shards has responded`)
    },
  }
}

type Accesses = Pick<ServedDocuments, 'read' | 'edit' | 'delete'>

function plain(node: JoineryNode): Accesses {
  return {
    read: (document, look) => node.read(document, look),
    edit: (document, write) => node.edit(document, write),
    delete: (document) => node.delete(document),
  }
}

function chained(node: JoineryNode, chain: Chain): Accesses {
  const tokens = nodeTokens(node)
  const advance = (after: string): void => {
    chain.options = { ...chain.options, after }
  }
  let last: Promise<unknown> = Promise.resolve()
  return {
    /** Concurrent reads take turns, or each would drop the token of the others. */
    read(document, look) {
      const run = async () => {
        const { value, token } = await tokens.read(document, look, chain.options)
        advance(token)
        return value
      }
      const result = last.then(run, run)
      last = result
      return result
    },
    edit: async (document, write) => advance(await tokens.edit(document, write, chain.options)),
    delete: async (document) => advance(await tokens.delete(document, chain.options)),
  }
}
