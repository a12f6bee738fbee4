/** Shows who changed a document and, with `openHistory`, keeps past versions after its log is compacted. */

import type { ServiceParts } from '../../api/assemble.ts'
import { readStored } from '../../api/read-stored.ts'
import type { Feature } from '../../feature.ts'
import { measure } from '../../metrics/measure.ts'
import type { KeptHistory } from './open-history.ts'
import { readPage } from './read-history.ts'
import type { DocumentHistory } from './types.ts'
import type { DocumentVersions } from './version-types.ts'

export const historyFeature: Feature<
  { openHistory?: (parts: ServiceParts) => KeptHistory },
  { history?: DocumentHistory; versions?: DocumentVersions | undefined }
> = {
  attach(parts, { openHistory }) {
    const kept = openHistory?.(parts)
    const read: DocumentHistory['read'] = (caller, id, query) =>
      measure(parts, 'log', () => readStored(parts, caller, id, (head) => readPage(parts, head, query)))
    return { ...kept, api: { ...kept?.api, history: { read } } }
  },
}
