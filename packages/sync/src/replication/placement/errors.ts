import { ReplicationError } from '../errors.ts'

/** Stable error codes for clusters with placement rules. */
export type PlacementErrorCode =
  /** A rule is malformed, names an unknown node or region, or would be left without nodes. Nothing was changed. */
  | 'PLACEMENT_INVALID'
  /** No node that stores the document has responded. Nothing was changed. Try again when one of them is reachable. */
  | 'PLACEMENT_NO_OWNER'
  /** A change was sent to the document's owners, but none confirmed it. It may be stored: read before you repeat it. */
  | 'PLACEMENT_UNCONFIRMED'
  /** A rule confines the document to other nodes or regions. Use one of those nodes. */
  | 'PLACEMENT_CONFINED'
  /** A cluster or catalog was asked for data that only other nodes store. Use `gatherCluster` or `gatherCatalog`. */
  | 'PLACEMENT_ELSEWHERE'
  /** The document does not exist on its owners, or was deleted. Nodes report this as `NODE_DOCUMENT_MISSING`. */
  | 'PLACEMENT_MISSING'

/** An error that concerns placement rules, with a stable code. */
export class PlacementError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'PlacementError'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  readonly code: PlacementErrorCode

  constructor(code: PlacementErrorCode, message: string) {
    super(message)
    this.code = code
  }
}

export function unreadablePlacement(): ReplicationError {
  const message = 'the stored placement rules are unreadable, and no peer has sent a copy'
  return new ReplicationError('REPLICATION_DAMAGED', message)
}

export function orphaned(): ReplicationError {
  return new ReplicationError('REPLICATION_ENDED', 'the document was deleted, and its tombstone was just removed')
}
