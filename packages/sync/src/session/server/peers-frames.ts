/** Splits a document's presence states into frames. */
import type { Peers } from '../wire/frames.ts'
import { frameOverheadBytes, peerBytes } from '../wire/limits.ts'

/** @param frameBytesMax maximum frame size, of which `frameOverheadBytes` is reserved for the header. */
export function* peersFrames({ handle, peers }: Omit<Peers, 'kind'>, frameBytesMax: number): Generator<Peers> {
  const bytesMax = frameBytesMax - frameOverheadBytes
  let [from, bytes] = [0, 0]
  for (const [i, { state }] of peers.entries()) {
    const size = state.length + peerBytes
    if (bytes > 0 && bytes + size > bytesMax) {
      yield { kind: 'peers', handle, peers: peers.slice(from, i) }
      from = i
      bytes = 0
    }
    bytes += size
  }
  yield { kind: 'peers', handle, peers: peers.slice(from) }
}
