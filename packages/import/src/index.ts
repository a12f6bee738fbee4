/** Converts Yjs and Automerge documents to plain data and a schema. */
export { type Converted, type ConvertOptions, fromAutomerge, fromYjs } from './convert.ts'
export { ImportError, type ImportErrorCode } from './errors.ts'
export type { Loss, RootType } from './value.ts'
