/**
 * The oldest supported protocol version, and the version that introduced each feature:
 * - 2: payloads of `update`, `chunk`, `changes` and `upload` may be deflated.
 * - 3: `subscribed` reports lost changes, which the client uploads again. `subscribe` says whether to deflate.
 * - 4: short bundles in `update` and `changes`, if `subscribe` opts in. `auth` for long and renewed credentials. The
 *   `access`, `list` and `authors` frames. List queries in `subscribe`.
 * - 5: the credential in `auth` may be up to 16 KiB instead of 8.
 * - 6: lost changes may be uploaded as a history instead of a snapshot. A position in `subscribe` may include a version
 *   vector. `access` says whether the client has changes that the server is missing.
 * - 7: one-off events: `broadcast`, `event` and `dropped`. `subscribe` may say whether the client is an owner.
 * - 8: extension channels: `request-extension` and `extension`.
 * - 9: parked connections: `park` and `wake`.
 * - 10: `revisions`, `arrays` and `search` in list queries. The extension channel that delivers signed changes.
 */
export const protocolVersions = {
  oldest: 1,
  deflating: 2,
  recovering: 3,
  shortening: 4,
  permitting: 4,
  auth: 4,
  lists: 4,
  longCredentials: 5,
  histories: 6,
  comparing: 6,
  events: 7,
  owning: 7,
  extensions: 8,
  parking: 9,
  revisions: 10,
  search: 10,
  delivery: 10,
} as const

/** Whether a negotiated protocol version has a feature. False before the handshake. */
export function supports(
  negotiated: { readonly version: number } | undefined,
  feature: keyof typeof protocolVersions,
): boolean {
  return (negotiated?.version ?? 0) >= protocolVersions[feature]
}
