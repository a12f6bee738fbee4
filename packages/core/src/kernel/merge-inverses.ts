/** How registers, lists and trees implement `[$.merge]`. */
import type { JsonValue } from '../codec/json.ts'
import { valueKey } from '../codec/value-key.ts'
import type { Inverse } from './container.ts'

export function mergeInverses(earlier: Inverse, later: Inverse): Inverse | undefined {
  const [did, first, second, ...rest] = earlier as readonly [string, JsonValue, JsonValue, ...JsonValue[]]
  const [does, subject, detail] = later as readonly [string, JsonValue, JsonValue]
  if (does !== did) return undefined
  if (did === 'write') {
    // If another user wrote or removed the value between the two writes, undo restores what that user left.
    const former = detail as JsonValue[]
    const others = former.filter((value) => valueKey(value) !== valueKey(first))
    const isOwn = others.length === 0 && former.length > 0
    return isOwn ? [did, subject, second, ...rest] : [did, subject, others, ...(later.slice(3) as JsonValue[])]
  }
  // The merged inverse takes the node's new parent from the later move.
  if (did === 'move' && later[4] === second) return [did, first, detail, ...rest.slice(0, 3), ...later.slice(6)]
  const [former, written, replaced] = rest as [JsonValue, JsonValue[], JsonValue]
  if (did === 'assign' && written.length === 1) return [did, subject, 0, former, later[4] as JsonValue, replaced]
  return undefined
}
