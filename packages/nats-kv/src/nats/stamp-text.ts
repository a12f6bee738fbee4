/** Formats a stamp for a header as `TIME NODE`. The node name is percent-encoded, because headers are ASCII. */
import { natsKvLimits } from '../limits.ts'
import type { Stamp } from '../merge/stamp.ts'

export function formatStamp({ ts, node }: Stamp): string {
  return `${ts} ${encodeURIComponent(node)}`
}

/** Parses a `TIME NODE` stamp. Returns undefined if the string is malformed. */
export function parseStamp(text: string): Stamp | undefined {
  const [, time, name] = /^(\d{1,16}) (\S+)$/.exec(text) ?? []
  if (time === undefined || name === undefined) return undefined
  if (Number(time) > natsKvLimits.clockTicksMax) return undefined
  try {
    return { ts: Number(time), node: decodeURIComponent(name) }
  } catch {
    // The node name has invalid percent-encoding.
    return undefined
  }
}
