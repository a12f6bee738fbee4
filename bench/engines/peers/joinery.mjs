/** Ours, from the files that the package `joinery` publishes. */
import { joineryPeer } from './joinery-replica.mjs'

export const peer = await joineryPeer('joinery', new URL('../../../lib/core/', import.meta.url))
