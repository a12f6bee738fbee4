/**
 * What the implementations of `Store` need at run time. A page may load a store on demand, so it must not import
 * the whole index (see "Code that loads on demand" in docs/architecture.md). It is not published.
 */
export { StoreError } from '../errors.ts'
export { cursorAfter, idOfCursor } from '../ports/cursor.ts'
export { DamagedRecordError } from '../ports/damaged-record.ts'
