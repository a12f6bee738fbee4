/** The HTTP API with the routes of all built-in features and of the console. Import it only on demand. */

import type { RunningConsole } from './console/console.ts'
import { CONSOLE_PATH } from './console/path.ts'
import { addConsoleRoutes } from './console/routes.ts'
import type { DocumentService } from './document-service.ts'
import { exportKeeperOf } from './features/formats/export-keeper.ts'
import { addFormatRoutes } from './features/formats/routes.ts'
import { addFormatWriteRoutes } from './features/formats/write-routes.ts'
import { featureDocs } from './features/openapi.ts'
import { addFeatureRoutes } from './features/routes.ts'
import { withPlainDocuments } from './features/schemas/document-routes.ts'
import { addSchemaRoutes } from './features/schemas/routes.ts'
import { addSearchRoute } from './features/search/routes.ts'
import { createApi } from './http/api.ts'
import type { App, AppParts } from './http/app.ts'
import { describedHost } from './http/described-host.ts'

interface Served {
  readonly service: DocumentService
  readonly console: RunningConsole | undefined
  readonly version: string
}

export function builtInApi(parts: AppParts, { service, console, version }: Served): App['fetch'] {
  return createApi(parts, {
    host: describedHost(version, featureDocs),
    gated: console ? [`${CONSOLE_PATH}/api/*`] : [],
    extend: (to) => (service.schemas ? withPlainDocuments(to, service.schemas) : to),
    routes(to) {
      addFeatureRoutes(to, service)
      addFormatRoutes(to, exportKeeperOf(service))
      addFormatWriteRoutes(to)
      if (service.search) addSearchRoute(to, service.search, service.schemas)
      if (service.schemas) addSchemaRoutes(to, service.schemas)
      if (console) addConsoleRoutes({ ...to, options: { ...to.options, service }, console, version }, console)
    },
  })
}
