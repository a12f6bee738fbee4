/** The constants of the present format that readers need. `layout.ts` creates its object stores. */

/** The version of the database. `database.ts` lists the formats. */
export const format = 2

/** The one key in `mark`. */
export const markKey = 'store'
