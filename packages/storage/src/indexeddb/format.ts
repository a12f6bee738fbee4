/** Constants of the current format that readers need. `layout.ts` creates the object stores. */

/** The version of the database. `database.ts` lists the formats. */
export const format = 2

/** The only key in the `mark` object store. */
export const markKey = 'store'
