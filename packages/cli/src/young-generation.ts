/**
 * Caps V8's young generation. Creating long-lived objects makes V8 grow it permanently to 2 x 16 MiB, which doubles the
 * apparent memory use of 400 connections. Garbage collection is just as fast at half that size.
 */
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

const BYTES_MAX = 16 * 1024 * 1024
/** How often the size of the young generation is checked. */
const LOOK_MS = 250

/**
 * Stops the young generation from growing while it has `bytesMax`. V8 shrinks it in an idle process, and it must then
 * be able to grow again. Returns a function that ends the checks.
 */
export function boundYoungGeneration(bytesMax: number = BYTES_MAX): () => void {
  let factor: number | undefined
  const growBy = (wanted: number): void => {
    // V8 reads this flag before every growth step, whereas the maximum size flag is read only at startup.
    if (wanted !== factor) setFlagsFromString(`--semi-space-growth-factor=${wanted}`)
    factor = wanted
  }
  // A host that is starting would grow it by several steps before the first check.
  growBy(1)
  const timer = setInterval(() => growBy(youngBytes() < bytesMax ? 2 : 1), LOOK_MS).unref()
  return () => clearInterval(timer)
}

export function youngBytes(): number {
  return getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space')?.space_size ?? 0
}
