/** `joinery node start --http-documents`: the routes of the sync server for the documents of a node. */
import { type Api, type Endpoints, tokenHeaders, tokenWrapper } from '@joinery/http'
import { type JoineryNode, tokenLimits } from '@joinery/node'
import { requestTokens, servedDocuments } from '@joinery/node/internal'
import { addReplicaRoutes, replicaApi } from '@joinery/server/replicas'
import type { Scheduler } from '@joinery/sync'

interface DocumentParts {
  readonly node: JoineryNode
  readonly scheduler: Scheduler
  readonly wallMs: () => number
}

/** Extends the API of a node. */
export function withDocuments(api: Api<never>, { node, ...clocks }: DocumentParts): Api<never> {
  const tokens = requestTokens(node)
  const hostFor = (context: object | undefined) => servedDocuments(node, context)
  const addRoutes = (to: Endpoints<never>): void => {
    const wrapper = tokenWrapper({ tokens: () => tokens, scopeOf: () => undefined, limits: tokenLimits, load: to.load })
    addReplicaRoutes({ ...to, wrapper }, { ...clocks, node: node.status().node, hostFor })
    api.addRoutes(to)
  }
  return {
    ...api,
    ...replicaApi,
    info: { ...api.info, description: 'Documents and their placement.' },
    headers: [...api.headers, ...replicaApi.headers, ...tokenHeaders.headers],
    exposed: tokenHeaders.exposed,
    routeOf: (path) => (path.startsWith('/v1/docs') ? '/v1/docs' : api.routeOf(path)),
    addRoutes,
  }
}
