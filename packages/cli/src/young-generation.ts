/**
 * Caps V8's young generation. While long-lived objects such as connections are created, V8 grows it to 2 x 16 MiB and
 * never shrinks it, doubling the apparent memory use of 400 connections. GC is just as fast here at half that size.
 */
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

const BYTES_MAX = 16 * 1024 * 1024
/** How often to poll the young generation's size until it reaches the limit. */
const LOOK_MS = 250

/** Stops the young generation from growing once it reaches `bytesMax`. Returns a function that cancels the polling. */
export function boundYoungGeneration(bytesMax: number = BYTES_MAX): () => void {
  const timer = setInterval(() => {
    if (youngBytes() < bytesMax) return
    // V8 reads this flag before every growth step, whereas the maximum size flag is read only at startup.
    setFlagsFromString('--semi-space-growth-factor=1')
    clearInterval(timer)
  }, LOOK_MS)
  timer.unref()
  return () => clearInterval(timer)
}

export function youngBytes(): number {
  return getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space')?.space_size ?? 0
}
