/** Format constants needed to read the database. `layout.ts` creates the object stores. */

/** The database version, unless compression is enabled. `database.ts` lists the formats. */
export const format = 2

export const compressedFormat = 4

/** The only key in the `mark` object store. */
export const markKey = 'store'
