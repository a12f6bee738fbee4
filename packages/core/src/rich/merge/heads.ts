/** The type and attributes of a container, merged from concurrent writes. */
import type { JsonValue } from '../../codec/json.ts'
import type { OrMap } from '../../types/or-map.ts'
import { type Attributes, headOf, type NodeHead, readHead } from '../blocks.ts'
import { maxima, membersOf, mergeAttributes, type Numbers, type Timed, timesAfter } from './attributes.ts'

/** For merging, a container's type is treated as an attribute with this name. */
const TYPE = '$type'

export interface TimedHead extends Required<NodeHead> {
  readonly times: Numbers
}

const flat = ({ type, attrs }: NodeHead): Attributes => ({ ...attrs, [TYPE]: type })

export function mergedHead(map: OrMap, id: string): TimedHead | undefined {
  const latest = map.getLww(id)
  const head = readHead(latest)
  if (!head || !membersOf(latest).times) return head && { ...head, times: {} }
  const merged = map
    .writes(id)
    .map(({ value }): Timed => ({ attrs: flat(readHead(value) ?? head), times: maxima(membersOf(value).times) }))
    .reduceRight(mergeAttributes)
  const { [TYPE]: type, ...attrs } = merged.attrs
  return { type: type as string, attrs: Object.freeze(attrs), times: merged.times }
}

/** Returns the value to store for a changed container, with updated per-attribute timestamps. */
export function changedHead(former: TimedHead, next: NodeHead, now: number): JsonValue {
  return { ...headOf(next), times: timesAfter({ ...former, attrs: flat(former) }, flat(next), now) }
}

/** Returns the item type that matches a list. An item added concurrently with a list type change may not match. */
export function typeInside(list: TimedHead | undefined, { type }: NodeHead): string {
  const [, kind] = (list?.times[TYPE] && /^(task|bullet|ordered)_?list$/i.exec(list.type)) || []
  return kind ? type.replace(/^(task|list)(?=_?item$)/i, kind === 'task' ? kind : 'list') : type
}
