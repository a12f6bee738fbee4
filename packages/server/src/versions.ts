/** Versions of documents that outlive the log: those that somebody has named, and checkpoints that are kept by age. */
import type { Caller, DocumentState, Precondition } from './types.ts'

export interface VersionAuthor {
  /** As the server verified it: `user:ID`, or `node:NAME` for a device with a key of its own. Absent for others. */
  readonly who?: string
  /** The device. */
  readonly node: string
}

export interface KeptVersion {
  readonly version: number
  /** When the version was stored. RFC 3339. */
  readonly time: string
  /** Of a checkpoint: who edited the document since the checkpoint before it. */
  readonly authors: readonly VersionAuthor[]
  /** Absent for a checkpoint that nobody has named. */
  readonly name?: string
  readonly namedAt?: string
  /** Absent after that person was erased. */
  readonly namedBy?: VersionAuthor
}

export interface VersionsAnswer extends DocumentState {
  /** The newest first. */
  readonly versions: readonly KeptVersion[]
}

export interface VersionRequest {
  readonly version: number
  readonly precondition?: Precondition | undefined
}

export interface NameRequest extends Pick<VersionRequest, 'precondition'> {
  readonly name: string
  /** The latest by default. */
  readonly version?: number | undefined
  /** Whether to replace a name that somebody else has given the version. */
  readonly replace?: boolean | undefined
}

/** `service.get(caller, id, { version })` reads a kept version. */
export interface DocumentVersions {
  list(caller: Caller, id: string): Promise<VersionsAnswer>
  /**
   * Keeps a version until it is deleted. A version has one name, so naming it again renames it. Throws
   * `PRECONDITION_FAILED` if somebody else has given it another name, unless `replace` is set.
   */
  name(caller: Caller, id: string, request: NameRequest): Promise<DocumentState & KeptVersion>
  /** Deletes a named version, if there is one. */
  remove(caller: Caller, id: string, request: VersionRequest): Promise<void>
}
