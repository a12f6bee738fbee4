/** Reapplies edits to a list. */
import * as $ from '../members.ts'
import { type Repetition, specFrom, type Target } from '../repetition.ts'

export function repeatItems(was: Target | undefined, is: Target, to: Target, edit: Repetition): void {
  const { ids } = edit
  const [before, now] = [was?.ids() ?? [], is.ids()]
  ids.pairRestored(was, to)
  const alignment = ids.deleteOld(was, is, to, [before, now])
  const { old, next, isAdded } = alignment

  const former = new Map(old.map((id, index) => [id, index]))
  const kept = new Set(next)
  const stays = (id: string | undefined): id is string => id !== undefined && former.has(id) && kept.has(id)
  const isMoved = (id: string): boolean =>
    slotOf(was as Target, before[former.get(id) as number]) !== slotOf(is, now[next.indexOf(id)])
  move(old.filter(stays), next.filter(stays), to, isMoved)

  // Appended elements stay last, even if a discarded edit had moved their predecessor.
  const appended = edit.isDiscarding ? next.findLastIndex((id, at) => id !== undefined || !isAdded[at]) + 1 : -1
  ids.insertNew(is, to, alignment, (predecessor, at) => {
    const last = at === appended && to.length > 0 ? to.idAt(to.length - 1) : predecessor
    const child = is[$.find](at)
    if (child === undefined) return to.insertAfter(last, ids.renamed(is.get(at)))
    const index = last === undefined ? 0 : (to.indexOf(last) as number) + 1
    edit.repeat(undefined, child, to.create(index, specFrom(is, child[$.tag])))
    return [to.idAt(index)]
  })

  for (const [at, id] of now.entries()) {
    const child = !isAdded[at] && edit.steps?.has(id) !== false && is[$.find](at)
    if (child) edit.repeat(childOf(was, id), child, childOf(to, next[at]))
  }
}

function childOf(list: Target | undefined, id: string | undefined): Target | undefined {
  return id === undefined ? undefined : list?.[$.find](list.indexOf(id) ?? -1)
}

/** Returns the id of an element's position, which changes with every move. */
function slotOf(list: Target, id = ''): number {
  return list[$.moves].slotOf(list[$.known](id))
}

/** Reorders the list `to` from the order `before` to the order `now`. This usually takes a single move. */
function move(before: readonly string[], now: readonly string[], to: Target, isMoved: (id: string) => boolean): void {
  const order = [...before]
  for (let [from, end] = [0, now.length]; ;) {
    while (from < end && order[from] === now[from]) from += 1
    while (from < end && order[end - 1] === now[end - 1]) end -= 1
    if (from === end) return
    // If two neighbours have changed places, the order does not show which of them was moved.
    const isDown = order[from] === now[end - 1] && (end - from > 2 || isMoved(order[from] as string))
    const moved = (isDown ? now[end - 1] : now[from]) as string
    const next = isDown ? now[end] : order[from]
    to.moveBefore(moved, next)
    order.splice(order.indexOf(moved), 1)
    order.splice(next === undefined ? order.length : order.indexOf(next), 0, moved)
  }
}
