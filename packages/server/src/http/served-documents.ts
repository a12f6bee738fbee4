/** Serves the document routes on a server. */
import { addEndpoint, type Endpoints } from './endpoint.ts'
import type { DocumentRoutes } from './routes/document-routes.ts'
import { afterToken } from './token-end.ts'

export function documentRoutes(to: Endpoints): DocumentRoutes {
  const { grants, streams, load } = to
  const { service, limits, mountPath = '' } = to.options
  const { scheduler } = service.live
  return {
    limits,
    mountPath,
    scheduler,
    load,
    add: (endpoint) => addEndpoint(to, { ...endpoint, handle: (input) => endpoint.handle(input, service) }),
    hold(stream) {
      const end = (): void => stream.end('unauthenticated')
      const { caller } = stream
      const releases = [grants.hold(caller, end), afterToken(caller, end, { scheduler, limits }), streams.add(stream)]
      return () => {
        for (const release of releases) release()
      }
    },
  }
}
