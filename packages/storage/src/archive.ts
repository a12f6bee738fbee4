/**
 * Backup, restore and migration. A store is read as a sequence of items that can be hashed, copied to another store, or
 * written to a file and read back.
 */
export { type ArchivedPiece, archiveWithFiles, type PieceListener } from './archive/archived-files.ts'
export { type ArchiveHeader, archiveFormat, type EncodeOptions, encodeArchive } from './archive/encode-archive.ts'
export { DataError, type DataErrorCode } from './archive/errors.ts'
export type { HashListener } from './archive/fill-store.ts'
export type { Totals } from './archive/hash.ts'
export { type ImportArchiveOptions, type Imported, importArchive } from './archive/import-archive.ts'
export type { Scope, StoreItem } from './archive/items.ts'
export { type ArchiveLimits, archiveLimits } from './archive/limits.ts'
export { type Migrated, type MigrateOptions, type MigrateProgress, migrate } from './archive/migrate.ts'
export { countDocuments, type ReadStoreOptions, readHeads, readStore } from './archive/read-store.ts'
export {
  type CheckOptions,
  checkArchive,
  type OpenBytes,
  type RestoreOptions,
  type RestoreProgress,
  restore,
} from './archive/restore.ts'
