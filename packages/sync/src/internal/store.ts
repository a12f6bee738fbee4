/**
 * Internal run-time exports for `Store` implementations. A page may load a store on demand, so stores must not import
 * the whole index (see "Code that loads on demand" in docs/architecture.md).
 */
export { DamagedStoreError, MissingDriverError, StoreError } from '../errors.ts'
export { cursorAfter, idOfCursor } from '../ports/cursor.ts'
export { DamagedRecordError } from '../ports/damaged-record.ts'
export { missingStepsValue, ownValuePrefix } from '../ports/own-values.ts'
