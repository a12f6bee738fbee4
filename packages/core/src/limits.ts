/**
 * All limits of the core package. They are checked on local edits and on decoding, but never on the result of a merge:
 * two valid states may exceed a limit together, and rejecting the merge would make replicas diverge.
 *
 * They are separate constants, imported as a namespace, so that bundlers can drop the unused ones.
 */

/** Maximum size of a replica id, which is included in every change. */
export const replicaIdBytesMax = 128
/** Maximum counter per actor and document. A dot packs a 20-bit actor index and a 32-bit counter into a double. */
export const dotCounterMax = 0xffff_ffff
/** Maximum number of actors in one document, so that a dot stays a safe integer. */
export const actorsMax = 0xf_ffff
/** Maximum nesting depth of a JSON value, because decoding is recursive. */
export const jsonDepthMax = 64
/** Maximum nesting depth of containers (maps in lists in maps), because decoding is recursive. */
export const containerDepthMax = 32
/** Maximum depth at which a node can be put into a tree. Deeper trees could not be written as JSON. */
export const treeDepthMax = 500
/** Maximum depth of a tree's JSON. If moves create deeper nodes, the JSON lists them as siblings at this depth. */
export const treeLevelsMax = 1000
/** Maximum encoded size of one JSON value, such as a list element. Split larger data, or use a text. */
export const valueBytesMax = 1_048_576
/** Maximum encoded size of a map key or field name. */
export const keyBytesMax = 1024
/** Maximum encoded size of one change. Bounds the memory that transports need. */
export const changeBytesMax = 16_777_216
/** Maximum decompressed size of a bundle of changes in the short format. Larger bundles are sent uncompressed. */
export const shortBundleBytesMax = 65_536
/** Maximum size of a change's author, message or signature. These are metadata, not document content. */
export const noteBytesMax = 4096
/** Maximum encoded size of a seed (a document's initial content). A server must hash every seed that it receives. */
export const seedBytesMax = 262_144
/** Maximum size of a document's incarnation id, which is included in every change. */
export const incarnationBytesMax = 64
/** Maximum number of changes awaiting dependencies in a document. Beyond this, dependencies must be sent first. */
export const bufferedChangesMax = 10_000
/** Maximum total size of the changes awaiting dependencies in one document. */
export const bufferedBytesMax = 16_777_216
/** Maximum size of the in-memory log with `history` on. At 75 to 100% of this size, a snapshot replaces the history. */
export const logBytesMax = 67_108_864
/**
 * Maximum size of the in-memory log with `history` off. The limit rises to eight times the snapshot size if that is
 * larger. Replicas compact at 75 to 100% of the limit.
 */
export const recentLogBytesMax = 1_048_576
/** Maximum number of undo steps. The oldest step is discarded first. */
export const undoStepsMax = 1000
/** Idle time after which an unrelated edit ends an open undo step, in case `endStep` was never called. */
export const undoStepIdleMsMax = 5000
/** Maximum number of runs of restored list elements that a saved undo history tracks. */
export const undoCopiesMax = 100_000
/** Maximum timestamp of a write, in microseconds since 1970 (the year 2112). Leaves room for later writes. */
export const timeMicrosMax = 4_503_599_627_370_496
/** Maximum clock skew allowed for a timestamp. */
export const clockDriftMsMax = 60_000
