/** How a feature attaches to the server. Internal: add a hook only for a feature that needs it. */
import type { ServiceParts } from './api/assemble.ts'
import type { DocumentHooks } from './documents/hooks.ts'
import type { HttpHooks } from './http/endpoint.ts'

/** What a feature contributes to the document service: hooks, and members of its own. */
export interface Attached<Api> extends DocumentHooks {
  /** Members that the feature adds to the service. */
  readonly api?: Api
}

/**
 * A feature attaches in two steps, because a service can exist without HTTP and applications may wrap it before serving
 * it. `http` can use only the members that `attach` added to the service. Each step returns undefined if the feature is
 * disabled.
 */
export interface Feature<Options = unknown, Api = object> {
  readonly attach: (parts: ServiceParts, options: Options) => Attached<Api> | undefined
  http?(service: Api): HttpHooks | undefined
}
