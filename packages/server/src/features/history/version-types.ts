/** Document versions kept after log compaction: named versions, and automatic checkpoints that expire with age. */
import type { Caller, DocumentState, Precondition } from '../../types.ts'

/** A person or device that edited or named a version. */
export interface VersionAuthor {
  /** The authenticated author: `user:ID`, or `node:NAME` for a device with its own key. Otherwise absent. */
  readonly who?: string
  /** The name of the author's device. */
  readonly node: string
}

/** A named version or automatic checkpoint, which stays readable after the log is compacted. */
export interface KeptVersion {
  /** The version number, which `service.get` accepts. */
  readonly version: number
  /** When the version was stored, as an RFC 3339 timestamp. */
  readonly time: string
  /** For a checkpoint, the authors who edited the document since the previous checkpoint. */
  readonly authors: readonly VersionAuthor[]
  /** Absent for a checkpoint that nobody has named. */
  readonly name?: string
  /** When the version was named, as an RFC 3339 timestamp. */
  readonly namedAt?: string
  /** The person who named the version. Absent if they have been erased. */
  readonly namedBy?: VersionAuthor
}

/** The named versions and checkpoints of a document. */
export interface VersionsAnswer extends DocumentState {
  /** Newest first. */
  readonly versions: readonly KeptVersion[]
}

/** A request that concerns one kept version. */
export interface VersionRequest {
  /** The version's number. */
  readonly version: number
  /** A condition that the document must meet, or the request is refused. */
  readonly precondition?: Precondition | undefined
}

/** A request to name a version, and so to keep it. */
export interface NameRequest extends Pick<VersionRequest, 'precondition'> {
  /** The label that users see in the list of versions. */
  readonly name: string
  /** Defaults to the latest version. */
  readonly version?: number | undefined
  /** Whether to replace a name that somebody else has given the version. */
  readonly replace?: boolean | undefined
}

/** Lists, names and deletes kept versions. To read one, use `service.get(caller, id, { version })`. */
export interface DocumentVersions {
  /** Lists the named versions and checkpoints of a document. */
  list(caller: Caller, id: string): Promise<VersionsAnswer>
  /**
   * Keeps a version until it is deleted. A version has one name, so naming it again renames it. Throws
   * `PRECONDITION_FAILED` if somebody else has given it another name, unless `replace` is set.
   */
  name(caller: Caller, id: string, request: NameRequest): Promise<DocumentState & KeptVersion>
  /** Deletes a named version, if there is one. */
  remove(caller: Caller, id: string, request: VersionRequest): Promise<void>
}
