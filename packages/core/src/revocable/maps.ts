/** Lists the removed values that a map still stores, and the tombstones of purged ones. */
import { unrecorded } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { KeyedEdits } from '../map/keyed-edits.ts'
import { generation, hasRemains, isPresent } from './existence.ts'
import { type Expiring, encodedSize, type Hidden } from './hidden.ts'

export function hiddenValues(map: KeyedEdits, only: string | undefined): Hidden[] {
  const { slots } = map
  return (map[$.generations]?.list(only) ?? []).flatMap((name) => {
    const { key, tag } = name
    const slot = slots.get(key, tag)
    const { seconds, isTombstone, created, erased } = map[generation](key, tag)
    if (isPresent(slot) || (isTombstone && !hasRemains(slot))) return []
    const purge = (erases?: boolean): void => {
      map[$.openGenerations]().markPurged(name, erases)
      unrecorded(map, () => map[$.removeKey](key, tag))
    }
    return {
      seconds,
      isAwaited: isTombstone && created > erased,
      bytes: () => key.length + encodedSize(slot?.child),
      purge,
    }
  })
}

export function purgedKeys(map: KeyedEdits): Expiring[] {
  const { slots } = map
  return (map[$.generations]?.list() ?? []).flatMap((name) => {
    const { seconds, isTombstone } = map[$.openGenerations]().get(name)
    return isTombstone && !hasRemains(slots.get(name.key, name.tag))
      ? { seconds, purge: () => map[$.openGenerations]().delete(name) }
      : []
  })
}
