/** Combines file uploads, downloads and maintenance into one service. */
import type { FileStore } from '@joinery/sync'
import type { Logger } from 'pino'
import type { KeptVersions } from '../../documents/kept-versions.ts'
import { withOwnId } from '../../documents/store-id.ts'
import { type AccessParts, FileAccess } from './document-files.ts'
import { FileLocks } from './file-locks.ts'
import { type FileLimits, fileLimits } from './limits.ts'
import { FileMaintenance } from './maintenance.ts'
import type { DocumentFiles } from './types.ts'
import { FileUsage } from './usage.ts'

/** Configures the files that can be attached to documents. */
export interface FileOptions {
  /** Holds the content of the files. */
  readonly store: FileStore
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<FileLimits> | undefined
  /** Logs each file removal, and warnings about the file store. */
  readonly logger?: Pick<Logger, 'info' | 'warn'> | undefined
}

export interface FileServiceOptions extends AccessParts {
  readonly keptVersions?: KeptVersions | undefined
}

export type FileService = Required<DocumentFiles> & Pick<FileMaintenance, 'removed' | 'close'>

export function fileService({ store: files, limits, logger }: FileOptions, options: FileServiceOptions): FileService {
  const { nowMs } = options
  // The store keeps its files, and its uploads in progress, when a client makes the server renew the id.
  const store = withOwnId(options.store)
  const shownId = (): string => options.store.identity.storeId
  const all = { ...fileLimits, ...limits }
  const shared = {
    ...options,
    store,
    files,
    logger,
    locks: new FileLocks(store, nowMs),
    usage: new FileUsage(files, nowMs),
  }
  const maintenance = new FileMaintenance({ ...shared, ...all })
  const access = new FileAccess({
    ...shared,
    shownId,
    fileLimits: all,
    makeRoom: (tenant) => maintenance.makeRoom(tenant),
  })
  return {
    upload: (caller, id, file) => access.upload(caller, id, file),
    open: (caller, id, hash) => access.open(caller, id, hash),
    check: () => maintenance.check(),
    collect: () => maintenance.collect(),
    collectWhenDue: () => maintenance.collectWhenDue(),
    removed: (key) => maintenance.removed(key),
    close: () => maintenance.close(),
  }
}
