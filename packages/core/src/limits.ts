/**
 * All limits of the core package. They are checked on local edits and on decoding, but never on the result of a merge:
 * two valid states may exceed a limit together, and rejecting the merge would make replicas diverge.
 *
 * They are separate constants, imported as a namespace, so that bundlers can drop the unused ones.
 */

/** Size of a replica id, which is included in every change. */
export const replicaIdBytesMax = 128
/** Counters of one actor in one document. A dot is one double: 20 bits of actor index, 32 bits of counter. */
export const dotCounterMax = 0xffff_ffff
/** Actors in one document, so that a dot stays a safe integer. */
export const actorsMax = 0xf_ffff
/** Nesting of a JSON value: decoding recurses, and the stack is finite. */
export const jsonDepthMax = 64
/** Nesting depth of containers (maps in lists in maps), because decoding is recursive. */
export const containerDepthMax = 32
/** Depth at which a node can be put into a tree. Deeper trees could not be written as JSON. */
export const treeDepthMax = 500
/** Depth of a tree's JSON. If moves create deeper nodes, the JSON lists them as siblings at this depth. */
export const treeLevelsMax = 1000
/** Encoded size of one JSON value, such as an element or a register. Split larger data, or use a text. */
export const valueBytesMax = 1_048_576
/** Encoded size of a map key or field name. */
export const keyBytesMax = 1024
/** Encoded size of one change. Bounds the memory that transports need. */
export const changeBytesMax = 16_777_216
/** Size of a short bundle after expansion. Larger bundles are sent uncompressed. */
export const shortBundleBytesMax = 65_536
/** Size of a change's author, message or signature. These are metadata, not document content. */
export const noteBytesMax = 4096
/** Encoded size of a seed's content. A server must hash every seed that it receives. */
export const seedBytesMax = 262_144
/** Size of a document's incarnation id, which is included in every change. */
export const incarnationBytesMax = 64
/** Changes awaiting dependencies in one document. Beyond this, a sender must send the missing changes first. */
export const bufferedChangesMax = 10_000
/** Total size of the changes awaiting dependencies in one document. */
export const bufferedBytesMax = 16_777_216
/** In-memory log of a document with `history`. At 75 to 100% of this size, a snapshot replaces the history. */
export const logBytesMax = 67_108_864
/**
 * In-memory log of a document without `history`, or eight times its snapshot size if that is larger. Replicas compact
 * at 75 to 100% of the limit.
 */
export const recentLogBytesMax = 1_048_576
/** Steps that can be undone. The oldest step is discarded first. */
export const undoStepsMax = 1000
/** Idle time after which an unrelated edit ends a step from `beginStep`, in case `endStep` was never called. */
export const undoStepIdleMsMax = 5000
/** Runs of restored elements in stored undo steps. */
export const undoCopiesMax = 100_000
/** The latest timestamp of a write, in microseconds since 1970 (the year 2112). Leaves room for later writes. */
export const timeMicrosMax = 4_503_599_627_370_496
/** Clock skew up to which a timestamp is accepted. */
export const clockDriftMsMax = 60_000
