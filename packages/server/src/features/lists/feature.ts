/** Keeps live lists of the documents that a client may open, with some of their fields. */

import type { BaseService } from '../../base-service.ts'
import type { Feature } from '../../feature.ts'
import { Collections } from './collections.ts'
import { Directories } from './directories.ts'

export const listsFeature: Feature<unknown, Pick<BaseService, 'lists' | 'collections'>> = {
  attach(parts) {
    const options = { ...parts, store: parts.unobservedStore }
    const directories = new Directories(options)
    const collections = new Collections({ ...options, directories, newHandle: () => parts.registry.newHandle() })
    return {
      api: { lists: directories, collections },
      listedFields: (key) => collections.listedFields(key),
      afterCommit: (head) => directories.note(head),
      afterRepair: (head) => directories.note(head),
      stop() {
        directories.stop()
        collections.stop()
      },
    }
  },
}
