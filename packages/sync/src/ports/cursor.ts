/** Pagination cursors. All adapters use the same format, so a host can start a listing after any name. */
import { StoreError } from '../errors.ts'

/** A cursor is this prefix plus the last id, so it is stateless and survives a restart. */
const mark = 'after:'

/** Returns a cursor that continues after this document id or tenant name, which need not exist. */
export function cursorAfter(id: string): string {
  return mark + id
}

/** Returns the id in a cursor. Throws `STORE_ARGUMENT` if the cursor is malformed. */
export function idOfCursor(cursor: string): string {
  if (!cursor.startsWith(mark)) throw new StoreError('STORE_ARGUMENT', 'expected a cursor returned by a store')
  return cursor.slice(mark.length)
}
