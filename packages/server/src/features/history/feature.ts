/** Shows who changed a document and, with `openHistory`, keeps past versions after its log is compacted. */

import type { ServiceParts } from '../../api/assemble.ts'
import type { Feature } from '../../feature.ts'
import { measure } from '../../metrics/measure.ts'
import { addHistoryRoute } from './history-route.ts'
import type { KeptHistory } from './open-history.ts'
import { documentHistory } from './read-history.ts'
import { addVersionRoutes } from './routes.ts'
import type { DocumentHistory } from './types.ts'
import type { DocumentVersions } from './version-types.ts'

export const historyFeature: Feature<
  { openHistory?: (parts: ServiceParts) => KeptHistory },
  { history?: DocumentHistory; versions?: DocumentVersions | undefined }
> = {
  attach(parts, { openHistory }) {
    const kept = openHistory?.(parts)
    const log = documentHistory(parts)
    const history: DocumentHistory = { read: (...asked) => measure(parts, 'log', () => log.read(...asked)) }
    return { ...kept, api: { ...kept?.api, history } }
  },
  http: ({ history, versions }) => ({
    routes(to) {
      if (history !== undefined) addHistoryRoute(to, history)
      if (versions !== undefined) addVersionRoutes(to, versions)
    },
  }),
}
