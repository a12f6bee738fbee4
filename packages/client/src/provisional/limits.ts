/** Limits of provisional changes. */
export const provisionalLimits = {
  /** How long a change's author has to send it before another device delivers it. */
  deliverAfterMs: 1_000,
  /** How long a connected device waits for a change that the server lacks. Covers its author's reconnect delay. */
  waitMsMax: 30_000,
  /** Maximum provisional changes per document. Further ones appear once the server has them. */
  changesMax: 20_000,
  /** Maximum size of a document's provisional changes. */
  bytesMax: 67_108_864,
  /** How far a change may be ahead of this device's clock. Matches the server's limit. */
  aheadMsMax: 60_000,
  /** The number of changes after which the history that is kept for removing provisional changes starts again. */
  journalChangesMax: 4_096,
} as const
