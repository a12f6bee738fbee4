/** The base app with an API description and static files. Workers use `guardApp`, which needs neither. */
import { OpenAPIHono } from '@hono/zod-openapi'
import type { HttpEnv } from './context.ts'
import { type GuardedApp, guardApp, type HostAppOptions, routingOptions } from './guarded-app.ts'
import { extendedZod } from './openapi-zod.ts'
import { siteHandler } from './site.ts'

export interface HostApp extends GuardedApp<OpenAPIHono<HttpEnv>> {}

export function hostApp(options: HostAppOptions): HostApp {
  extendedZod()
  return guardApp(new OpenAPIHono<HttpEnv>(routingOptions(options)), options, options.site && siteHandler(options.site))
}
