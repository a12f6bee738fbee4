/** Shows other clients' edits before the server has stored them. */
export { type EarlyOptions, receiveEarly } from './early/receive-early.ts'
