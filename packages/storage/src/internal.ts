/** Internal store functions that work in every runtime. */
export { openArchive } from './archive/decode-archive.ts'
export { beginFilling, requireEmpty } from './archive/fill-store.ts'
export { requireImportable } from './archive/import-archive.ts'
export { readDocument } from './archive/read-document.ts'
export { isEmpty } from './archive/read-store.ts'
export { type Backup, type OpenBackup, openBackup, restoreBackup } from './archive/restore.ts'
export { warnOfMissingWrites } from './common/missing-writes.ts'
export { structureOf } from './common/structure.ts'
