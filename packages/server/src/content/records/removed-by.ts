import { type Container, OrMap, Rga } from '@joinery/core'
import { below, type Found, isArray } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'

/** Returns the values that a map `remove` or a list `delete` targets. The operation may be invalid. */
export function removedBy(target: Container, { type, key, ids, index, count = 1 }: Operation): Found[] {
  if (target instanceof OrMap) return type === 'remove' && typeof key === 'string' ? [below(target, key)] : []
  if (!(target instanceof Rga) || type !== 'delete') return []
  const indices = isArray(ids) ? ids.flatMap((id) => target.indexOf(`${id}`) ?? []) : []
  if (Number.isInteger(index) && Number.isInteger(count)) {
    const end = Math.min(target.length, Number(index) + Number(count))
    for (let at = Math.max(0, Number(index)); at < end; at += 1) indices.push(at)
  }
  return indices.map((at) => below(target, at))
}
