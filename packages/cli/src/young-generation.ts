/**
 * Caps V8's young generation. Creating long-lived objects makes V8 grow it permanently to 2 x 16 MiB, which doubles the
 * apparent memory use of 400 connections. For this server, GC is just as fast at half that size.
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
