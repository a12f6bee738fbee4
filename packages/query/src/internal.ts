/** For a catalog that merges the results of several nodes. Not part of the public API. */
export { comparePlaces } from './entry.ts'
export { matchTables, sectionSize } from './table.ts'
