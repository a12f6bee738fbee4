/** Maximum number of placement rules. */
export const rulesMax = 4_096
/** Maximum number of shards in a cluster. Every node keeps the owners of all of them in memory. */
export const shardsMax = 65_536
/** Maximum number of copies of a document. Each change is pushed directly to all owners. */
export const copiesMax = 64
/** Maximum length of a pattern: a document name and `*`. */
export const patternBytesMax = 257
/** How long a node keeps trying the owners of a document that it does not store. */
export const ownerMsMax = 10_000
/** How long a node waits for any response from one peer before it tries another. */
export const silenceMsMax = 3_000
/** Maximum number of reads and writes that wait for other nodes. Further ones fail with `REPLICATION_BUSY`. */
export const remoteAccessesMax = 10_000
/** Maximum number of requests from other nodes that a node serves at once. Further ones are declined and retried. */
export const servedCallsMax = 4_096
/** Maximum number of forwarded writes that a node remembers, for 10 s each, so that none runs twice. */
export const keptResultsMax = 65_536
/** Maximum number of other nodes' documents kept in memory, so that the next access fetches only new changes. */
export const borrowedDocumentsMax = 256
/** Maximum encoded size of those documents in total. */
export const borrowedBytesMax = 4_194_304
/** Maximum number of other nodes' documents whose actor is remembered. Writing to another one adds an actor to it. */
export const borrowedActorsMax = 50_000
/** Maximum number of watches by other nodes that an owner notifies at once. Further ones lag by a few seconds. */
export const remoteWatchesMax = 100_000
/** How long a new owner waits for the credits that a former one has announced, before it hands the document on. */
export const creditsMsMax = 30_000
