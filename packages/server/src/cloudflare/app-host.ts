import { guardApp, type HttpEnv, type RoutedApp, routingOptions } from '@joinery/http'
import { HonoBase } from 'hono/hono-base'
import { TrieRouter } from 'hono/router/trie-router'
import { ServerError } from '../errors.ts'
import type { AppHost } from '../http/app.ts'

const WORDS = { title: 'There is no such resource', advice: 'Get it from `joinery serve`, which has the same API.' }

/** The application is built on every wake-up, so it neither describes its routes nor compiles them to one pattern. */
export const objectHost: AppHost<RoutedApp> = {
  create: (options) =>
    guardApp(new HonoBase<HttpEnv>({ ...routingOptions(options), router: new TrieRouter() }), options),
  addRoutes(app) {
    app.get('/openapi.json', () => {
      throw new ServerError('ROUTE_UNKNOWN', 'the API description is not available on Cloudflare', { words: WORDS })
    })
  },
}
