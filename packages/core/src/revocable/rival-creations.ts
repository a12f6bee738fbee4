/** Undo of a record's creation leaves its content. That must not hide what others have created under the same id. */
import type { Struct } from '../containers/struct.ts'
import { type Container, isOwn, unrecorded } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Register } from '../kernel/registers/register.ts'
import { FALLBACK, type Stamp, withoutFallbacks } from '../kernel/registers/writes.ts'
import * as tags from '../kernel/tags.ts'
import { isRegister } from '../types/registers.ts'
import type { Slot } from '../types/slots.ts'
import type { TreeShape } from '../types/tree-shape.ts'

/** A record, map or tree. Importing their classes would make a cycle. */
type Parent = Container & Pick<Struct, typeof $.parts> & { readonly [$.shape]: TreeShape; keys(): string[] }

/** Loses to every edit, and wins against the members of a converted object, which have the time 0. */
export const YIELDING: Required<Stamp> = { timeMicros: 1, replica: FALLBACK }

/** Lets the registers of a record that is about to be hidden lose to all concurrent writes. */
export function yieldValues(record: Container): void {
  const { site } = record[$.place]
  for (const register of registersIn(record)) {
    const [write, conflict] = withoutFallbacks(register.state.live())
    if (!write || conflict || write.time <= YIELDING.timeMicros) continue
    const { value } = write
    unrecorded(register, () => register[$.touch]())
    register.state.remove(site)
    register.state.set(site, value, YIELDING, 'unseen')
  }
}

/** Whether the user and somebody else have concurrently created or edited a record. */
export const hasRival = (slot: Slot | undefined): boolean =>
  new Set(slot?.child && slot.state.live().map(({ dot }) => isOwn(slot.child as Container, dot))).size > 1

/** In a record that stays, undoes the user's writes to the registers that others have written concurrently. */
export function withdrawValues(record: Container): void {
  for (const register of registersIn(record)) {
    const writes = withoutFallbacks(register.state.live())
    if (writes.every(({ dot }) => isOwn(register, dot))) continue
    const own = writes.filter(({ dot, by }) => isOwn(register, dot) && by !== FALLBACK)
    for (const value of own.map(({ value }) => value)) register[$.revert](['write', value, [], false])
  }
}

/** Leaves out lists, whose elements never share an id. */
function registersIn(container: Container): Register[] {
  return isRegister(container[$.tag])
    ? [container as Register]
    : namedChildren(container as Parent).flatMap(registersIn)
}

function namedChildren(parent: Parent): Container[] {
  const tag = parent[$.tag]
  if (tag === tags.struct) return parent[$.parts]().map(({ container }) => container)
  if (tag === tags.ormap) return parent.keys().flatMap((key) => parent[$.find]?.(key) ?? [])
  if (tag !== tags.tree) return []
  const nodes = [...parent[$.shape].all()].filter(({ isPresent }) => isPresent)
  return nodes.flatMap(({ id }) => parent[$.find]?.(id) ?? [])
}
