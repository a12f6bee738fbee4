/** The HTTP application with the routes of all built-in features, and the console. */

import { startConsole } from './console/console.ts'
import type { ServerConsole } from './console/endpoint.ts'
import { builtInFeatures, type DocumentService } from './document-service.ts'
import { type App, createAppWith } from './http/app.ts'
import type { HttpOptions } from './http/context.ts'

/** Options of `createApp`. */
export interface AppOptions extends HttpOptions {
  /** Reads and writes the documents. */
  readonly service: DocumentService
  /** Enables the web console. */
  readonly console?: ServerConsole | undefined
}

/** Creates the HTTP application with all built-in features. It does not listen on a port. */
export function createApp(options: AppOptions, { version }: { readonly version: string }): App {
  const { service, keys } = options
  const hooks = builtInFeatures.flatMap((feature) => feature.http?.(service) ?? [])
  const app: App = createAppWith(options, {
    hooks,
    loadApi: async (parts) => (await import('./built-in-api.ts')).builtInApi(parts, { service, console, version }),
  })
  const console = options.console && startConsole(options.console, app.sessions, keys)
  return app
}
