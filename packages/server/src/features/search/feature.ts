/** Searches the text of documents. */
import type { BaseServiceOptions } from '../../api/service-options.ts'
import type { BaseService } from '../../base-service.ts'
import type { Feature } from '../../feature.ts'
import { Directories } from '../lists/directories.ts'
import { searchLimits } from './limits.ts'
import { Searches } from './searches.ts'

export const searchFeature: Feature<Pick<BaseServiceOptions, 'memoryPressure'>, Pick<BaseService, 'search'>> = {
  attach(parts, { memoryPressure }) {
    const limits = { ...parts.limits, directoryDocumentsMax: searchLimits.documentsMax }
    const directories = new Directories({ ...parts, limits, store: parts.unobservedStore })
    const search = new Searches(parts, directories)
    const unwatch = parts.permissions.rules.watch((tenant) => search.review(tenant))
    const stopEvicting = memoryPressure?.subscribe((fraction) => search.evict(fraction))
    return {
      api: { search },
      afterCommit: (head) => directories.note(head),
      afterRepair: (head) => directories.note(head),
      sweep: () => search.sweep(),
      stop() {
        unwatch()
        stopEvicting?.()
        search.stop()
        directories.stop()
      },
    }
  },
}
