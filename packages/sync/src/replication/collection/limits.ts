/** Maximum number of documents that one round removes. */
export const roundDocumentsMax = 10_000
/** How long a node that has voted waits for the outcome, before it admits new nodes and other rounds again. */
export const ballotMsMax = 30_000
/** The pause between two rounds, and the shortest one after a round has failed. */
export const roundPauseMs = 1_000
/** The longest pause after a failed round, and before the first one. */
export const retryMsMax = 60_000
