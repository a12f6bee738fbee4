/** The HTTP API of a Durable Object. It explains the routes that only `joinery serve` has. */
import { guardApp, type HttpEnv, type RoutedApp, routingOptions } from '@joinery/http'
import { HonoBase } from 'hono/hono-base'
import { TrieRouter } from 'hono/router/trie-router'
import type { DocumentService } from '../document-service.ts'
import { ServerError } from '../errors.ts'
import { addFeatureRoutes } from '../features/routes.ts'
import { type AppHost, createApi } from '../http/api.ts'
import type { App, AppParts } from '../http/app.ts'
import { absentRoute } from './responses.ts'

const WORDS = { title: 'There is no such resource', advice: 'Get it from `joinery serve`, which has the same API.' }

/** The application is built on every wake-up, so it neither describes its routes nor compiles them to one pattern. */
const objectHost: AppHost<RoutedApp> = {
  create: (options) =>
    guardApp(new HonoBase<HttpEnv>({ ...routingOptions(options), router: new TrieRouter() }), options),
  addRoutes(app) {
    app.get('/openapi.json', () => {
      throw new ServerError('ROUTE_UNKNOWN', 'the API description is not available on Cloudflare', { words: WORDS })
    })
  },
}

const refuse = (detail: string) => (): never => {
  throw absentRoute(detail)
}

export function objectApi(parts: AppParts, service: DocumentService): App['fetch'] {
  return createApi(parts, {
    host: objectHost,
    routes(to) {
      addFeatureRoutes(to, service)
      const paths = ['/v1/docs/:id/geojson', '/v1/docs/:id/jsonld']
      to.app.on(
        ['GET', 'POST', 'PUT'],
        paths,
        refuse('GeoJSON and JSON-LD over HTTP are not available on Cloudflare: use a client'),
      )
      if (!service.files) to.app.all('/v1/docs/:id/files/*', refuse('files are disabled: pass an R2 bucket as `files`'))
    },
  })
}
