/** Default limits of direct connections between pages. */
export const webRtcLimits = {
  /** Maximum direct connections of a tab. Each edit is sent once over each. Other pages are reached by the server. */
  connectionsMax: 8,
  /** How long a page's last role is trusted without the server. */
  roleMsMax: 600_000,
  /** How long an unused connection stays open, and a page that has left the server keeps its presence and role. */
  graceMs: 5_000,
  /** How long an attempt to connect may take. The server passes on edits meanwhile. */
  connectMsMax: 20_000,
  /** The delay after the first failed attempt. It doubles with each further one. */
  retryMsMin: 1_000,
  /** The longest delay between attempts, for networks that allow no direct connections. */
  retryMsMax: 300_000,
  /** Maximum changes per page and document that wait for their dependencies. Further ones are requested again. */
  earlyChangesMax: 4_096,
  /** The size of such changes beyond which no more are queued. */
  earlyBytesMax: 4_194_304,
} as const

/** The limits of direct connections between pages. `docs/reference/limits.md` has the defaults. */
export type WebRtcLimits = { readonly [Name in keyof typeof webRtcLimits]: number }
