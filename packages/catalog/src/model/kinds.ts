/** The two kinds of entries, and their names in deltas. */

export const kinds = ['snapshots', 'images'] as const
/** The kind of an entry: `snapshots` or `images`. */
export type Kind = (typeof kinds)[number]

/** Identifies a catalog entry. */
export interface EntryKey {
  /** Whether the entry is a snapshot or an image. */
  readonly kind: Kind
  /** The entry's id, unique within its kind. */
  readonly id: string
}

/** Orders entries by id (in code unit order), then by kind. */
export function compareNames(a: EntryKey, b: EntryKey): number {
  if (a.id !== b.id) return a.id < b.id ? -1 : 1
  return a.kind === b.kind ? 0 : a.kind < b.kind ? -1 : 1
}

/** Returns whether `text` is `snapshots` or `images`. */
export function isKind(text: string): text is Kind {
  return (kinds as readonly string[]).includes(text)
}

/** Delta keys look like `snapshots:snap1` for membership and `snapshot_metadata:snap1` for metadata. */
const metadataNames: Readonly<Record<Kind, string>> = { snapshots: 'snapshot_metadata', images: 'image_metadata' }

export function membershipKey({ kind, id }: EntryKey): string {
  return `${kind}:${id}`
}

export function metadataKey({ kind, id }: EntryKey): string {
  return `${metadataNames[kind]}:${id}`
}
