/**
 * Every limit of core: name with its unit last, value, reason. They are checked on local edits and on decoding, never on the result of a join: two
 * valid halves may exceed a limit together, and refusing them would make replicas differ.
 *
 * Separate constants, imported as a namespace, so that a bundle only holds those it needs.
 */

/** A replica id is a name, and it travels in every change. */
export const replicaIdBytesMax = 128
/** Counters of one actor in one document. A dot is one double: 20 bits of actor index, 32 bits of counter. */
export const dotCounterMax = 0xffff_ffff
/** Actors in one document, so that a dot stays a safe integer. */
export const actorsMax = 0xf_ffff
/** Nesting of a JSON value: decoding recurses, and the stack is finite. */
export const jsonDepthMax = 64
/** Nesting of containers (maps in lists in maps …), for the same reason. */
export const containerDepthMax = 32
/** Depth at which a node can be put into a tree. Deeper trees could not be written as JSON. */
export const treeDepthMax = 500
/** Depth of the JSON of a tree. If moves make a deeper tree, its JSON lists the deeper nodes side by side on this level. */
export const treeLevelsMax = 1000
/** One JSON value (an element, a register's value), encoded. Larger things belong in several values or a text. */
export const valueBytesMax = 1_048_576
/** One map key or field name, encoded. */
export const keyBytesMax = 1024
/** One change, encoded, so that transports need limited memory. */
export const changeBytesMax = 16_777_216
/** A short bundle, restored. It grows when it is read, so larger ones travel as they are. */
export const shortBundleBytesMax = 65_536
/** Author, message or signature of a change: a note is for people, not for documents. */
export const noteBytesMax = 4096
/** Content of a seed, encoded: a server hashes each that it is sent. */
export const seedBytesMax = 262_144
/** Name of a document's incarnation. It travels in every change. */
export const incarnationBytesMax = 64
/** Changes that wait for others in one document. A sender that is further ahead has to start with what is missing. */
export const bufferedChangesMax = 10_000
/** The same in bytes. */
export const bufferedBytesMax = 16_777_216
/** Log in memory of one document with `history`. A longer one is replaced by a snapshot, where the history then begins. Some replicas do so up to a quarter earlier. */
export const logBytesMax = 67_108_864
/** Log in memory of one document without `history`, or eight times its snapshot if that is more. Some replicas replace theirs up to a quarter earlier. */
export const recentLogBytesMax = 1_048_576
/** Steps that can be undone. The oldest is forgotten. */
export const undoStepsMax = 1000
/** Pause after which a step from `beginStep` takes only changes of the values that it has edited, in case `endStep` was forgotten. */
export const undoStepIdleMsMax = 5000
/** Runs of restored elements in stored undo steps. */
export const undoCopiesMax = 100_000
/** The latest time of a write, microseconds since 1970 (in the year 2112), as later writes need larger ones. */
export const timeMicrosMax = 4_503_599_627_370_496
/** Difference between clocks up to which a time is accepted. */
export const clockDriftMsMax = 60_000
