/** Stores the files and images of documents. */

import { within } from '@joinery/http'
import type { Feature } from '../../feature.ts'
import { FileError, isDamagedFile } from './errors.ts'
import { type FileOptions, fileService } from './service.ts'
import type { DocumentFiles } from './types.ts'

/** How long shutdown waits for background file cleanup. The next scan picks up any unfinished work. */
const LAST_FILES_MS = 5_000

export const filesFeature: Feature<{ files?: FileOptions | undefined }, { files?: DocumentFiles | undefined }> = {
  attach(parts, options) {
    if (options.files === undefined) return undefined
    const files = fileService(options.files, { ...parts, keptVersions: parts.hooks.keptVersions })
    return { api: { files }, afterRemove: files.removed, close: () => within(LAST_FILES_MS, files.close) }
  },
  http: ({ files }) =>
    files && {
      asRefusal: (cause) =>
        isDamagedFile(cause) ? new FileError('FILE_DAMAGED', 'the stored file is damaged', { cause }) : undefined,
    },
}
