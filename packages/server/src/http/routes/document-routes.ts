/** The routes that a node serves too. They depend on neither tenants, sessions nor a store. */
import type { Load } from '@joinery/http'
import type { Scheduler } from '@joinery/sync'
import type { BaseService } from '../../base-service.ts'
import type { ServerLimits } from '../../limits.ts'
import type { Answer, Endpoint, Input } from '../endpoint.ts'
import type { OpenStream } from '../streams.ts'

export type DocumentApi = Pick<BaseService, 'put' | 'get' | 'remove' | 'list' | 'ops' | 'watch'>

export type DocumentInput<Query, Body> = Omit<Input<Query, Body>, 'who' | 'hash' | 'content'>

export interface DocumentEndpoint<Query, Body> extends Omit<Endpoint<Query, Body, never>, 'handle'> {
  readonly handle: (
    input: DocumentInput<Query, Body>,
    service: DocumentApi,
  ) => Promise<Answer & { readonly status: 200 | 201 | 304 }>
}

export interface DocumentRoutes {
  readonly limits: ServerLimits
  readonly mountPath: string
  readonly scheduler: Scheduler
  readonly load: Pick<Load, 'leaving'>
  add<Query, Body = undefined>(endpoint: DocumentEndpoint<Query, Body>): void
  /** Ends a stream when its caller loses access. Returns a cleanup function. */
  hold(stream: OpenStream): () => void
}
