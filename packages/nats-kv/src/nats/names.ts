/** The names of streams, subjects and headers. */

/** Header with the stamp of an entry written by an agent. */
export const STAMP = 'Joinery-Stamp'
/** Header with the entry's revision, set on operations and stored stamps. */
export const REVISION = 'Joinery-Revision'
/** Operation header with the stamp of the entry that was replaced. */
export const REPLACES = 'Joinery-Replaces'
/** Operation header with the encoding of the value. */
export const ENCODING = 'Joinery-Encoding'
/** Header with all of an operation's fields except the value. Used when the message body is the raw value. */
export const OPERATION = 'Joinery-Operation'
/** Operation header that marks a write which also erases the earlier revisions of its key. */
export const PURGE = 'Joinery-Purge'
/** Header with the format of a message in the log. Absent in format 1, a single operation. */
export const FORMAT = 'Joinery-Format'
/** The standard NATS header that marks an entry as a deletion. */
export const KV_OPERATION = 'KV-Operation'
/** The standard NATS header of the entry that a server writes in place of an expired or removed key. */
export const MARKER_REASON = 'Nats-Marker-Reason'
/** The standard NATS header that makes an entry erase earlier ones. */
export const ROLLUP = 'Nats-Rollup'

export function streamOf(bucket: string): string {
  return `KV_${bucket}`
}

export function subjectOf(bucket: string, key: string): string {
  return `$KV.${bucket}.${key}`
}

export function keyOf(bucket: string, subject: string): string {
  return subject.slice(subjectOf(bucket, '').length)
}

/** The subject of a request to an agent. */
export function agentSubject(instance: string, verb: string): string {
  return `joinery.kv.agent.${instance}.${verb}`
}

/** Returns the name of the bucket that stores each entry's Lamport timestamp. */
export function metaBucket(bucket: string): string {
  return `${bucket}_meta`
}

/** Returns the name of the bucket that stores the Lamport clock and the current agent's identity. */
export function clockBucket(bucket: string): string {
  return `${bucket}_clock`
}
