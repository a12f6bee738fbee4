/** Default limits of node discovery over libp2p. */
export const libp2pLimits = {
  /** Maximum announcement size, enough for the longest name and address as JSON. Larger ones are ignored. */
  announcementBytesMax: 2_048,
  /** Minimum interval between announcements. Every write or new subscriber triggers one, and all nodes receive it. */
  announceMsMin: 1_000,
  /** Maximum interval between announcements. They are repeated for new nodes, and because some get lost. */
  announceMsMax: 30_000,
  /** A node is forgotten after this long without an announcement, which means three were missed. */
  silentMsMax: 100_000,
  /** Maximum number of announced nodes to remember. Additional nodes are discovered through connected nodes. */
  announcedMax: 1_024,
  /** Maximum connections to nodes found by libp2p. Other nodes are discovered through these, avoiding a full mesh. */
  contactsMax: 8,
  /** With more nodes than `contactsMax`, contacts are rotated after this time, as an address may be wrong. */
  contactMsMax: 60_000,
  /** Minimum interval between contact selections, no matter how often announced addresses change. */
  chooseMsMin: 1_000,
  /** Interval between attempts to dial a disconnected libp2p peer. */
  redialMs: 5_000,
  /** Maximum gossipsub frame size; fits thousands of topics. A larger frame is not buffered and closes the stream. */
  frameBytesMax: 1_048_576,
} as const

/** The limits of the libp2p peer and bridge. `libp2pLimits` describes them and has the defaults. */
export type Libp2pLimits = { readonly [Name in keyof typeof libp2pLimits]: number }
