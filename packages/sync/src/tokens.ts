/** What nodes need to issue and check consistency tokens. Not part of the public API. */
export { Copies, type Deletions } from './replication/tokens/copies.ts'
export { includesMark, type Mark, markOf } from './replication/tokens/marks.ts'
