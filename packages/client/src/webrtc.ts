/** Lets the pages of a document exchange changes and presence directly, also while the server is unreachable. */
export { connectPages } from './webrtc/connect-pages.ts'
export type { WebRtcLimits } from './webrtc/limits.ts'
export type { ConnectedPage, PageConnections, PageConnectionsOptions, PageConnectionsStatus } from './webrtc/types.ts'
