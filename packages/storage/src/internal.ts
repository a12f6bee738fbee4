/** Internal store functions that work in every runtime. */
export { openArchive } from './archive/decode-archive.ts'
export { requireImportable } from './archive/import-archive.ts'
export { readDocument } from './archive/read-document.ts'
export { warnOfMissingWrites } from './common/missing-writes.ts'
export { structureOf } from './common/structure.ts'
