/** Default limits of node discovery over libp2p. */
export const libp2pLimits = {
  /** Maximum announcement size, enough for the longest name and address as JSON. Larger ones are ignored. */
  announcementBytesMax: 2_048,
  /** Minimum interval between announcements, which every write or new subscriber triggers and all nodes receive. */
  announceMsMin: 1_000,
  /** Longest interval between announcements: new nodes have missed the earlier ones, and announcements get lost. */
  announceMsMax: 30_000,
  /** A node is forgotten after this long without an announcement, which means three were missed. */
  silentMsMax: 100_000,
  /** Maximum number of remembered nodes. Further ones are ignored here and discovered through other nodes. */
  announcedMax: 1_024,
  /** Connections kept to nodes found by libp2p. The rest are discovered through these, avoiding a full mesh. */
  contactsMax: 8,
  /** With more nodes than `contactsMax`, contacts are rotated after this time, as an address may be wrong. */
  contactMsMax: 60_000,
  /** Shortest interval between choices of contacts, however often announced addresses change. */
  chooseMsMin: 1_000,
  /** Interval between attempts to dial a disconnected libp2p peer. */
  redialMs: 5_000,
  /** Maximum gossipsub frame size, enough for thousands of topics. A larger frame closes the stream unbuffered. */
  frameBytesMax: 1_048_576,
} as const

export type Libp2pLimits = { readonly [Name in keyof typeof libp2pLimits]: number }
