/**
 * Dragging an item with its sub-items: up and down among the others, which make room, and to the side to another level.
 */
import { branchOf, levelAt, type Place, type Spot, spotAt } from '../model/nesting.ts'

export interface DragOptions {
  readonly id: string
  readonly list: HTMLElement
  readonly places: readonly Place[]
  readonly onMove: (id: string, spot: Spot) => void
}

interface Row extends Place {
  readonly element: HTMLElement
  readonly box: DOMRect
}

const EDGE_PX = 70

/** Other clients may use any text as an id. */
export function rowOf(list: HTMLElement | null, id: string): HTMLElement | null | undefined {
  return list?.querySelector<HTMLElement>(`[data-id="${CSS.escape(id)}"]`)
}

export function dragItem(grip: HTMLElement, start: PointerEvent, { id, list, places, onMove }: DragOptions): void {
  const rows = places.flatMap((place): Row[] => {
    const element = rowOf(list, place.id)
    return element ? [{ ...place, element, box: element.getBoundingClientRect() }] : []
  })
  const branch = branchOf(rows, id)
  const [own] = branch
  if (own === undefined) return
  const rest = rows.filter((row) => !branch.includes(row))
  const from = rows.indexOf(own)
  const height = (branch.at(-1) ?? own).box.bottom - own.box.top
  const indent = Number.parseFloat(getComputedStyle(list).getPropertyValue('--indent'))
  const startY = start.clientY + scrollY
  const listTop = list.getBoundingClientRect().top
  let [to, level] = [from, own.level]
  grip.setPointerCapture(start.pointerId)
  list.classList.add('is-dragging')
  for (const { element } of branch) element.classList.add('is-taken')

  const show = (offset: number) => {
    const { parent } = spotAt(rest, to, level)
    const room = (i: number) => (i >= from && i < to ? -height : i < from && i >= to ? height : 0)
    for (const [i, { element, id: other }] of rest.entries()) {
      element.style.setProperty('transform', `translateY(${room(i)}px)`)
      element.classList.toggle('is-target', other === parent)
    }
    for (const { element } of branch) {
      element.style.setProperty('transform', `translateY(${offset}px)`)
      element.style.setProperty('--levels-moved', `${level - own.level}`)
    }
    const above = rest[to - 1]
    const top = above === undefined ? (rows[0] ?? own).box.top : above.box.bottom + room(to - 1)
    list.style.setProperty('--drop-top', `${top - listTop}px`)
    list.style.setProperty('--drop-height', `${height}px`)
    list.style.setProperty('--drop-level', `${level}`)
  }
  show(0)
  const onPointerMove = (event: PointerEvent) => {
    const offset = event.clientY + scrollY - startY
    const top = own.box.top + offset
    const isAbove = ({ box }: Row, i: number) => box.top + box.height / 2 < (i < from ? top : top + height)
    to = rest.filter(isAbove).length
    level = levelAt(rest, to, branch, own.level + Math.round((event.clientX - start.clientX) / indent))
    show(offset)
    if (event.clientY < EDGE_PX) scrollBy(0, -12)
    else if (event.clientY > innerHeight - EDGE_PX) scrollBy(0, 12)
  }
  const end = (isDone: boolean) => {
    grip.removeEventListener('pointermove', onPointerMove)
    grip.removeEventListener('pointerup', onUp)
    grip.removeEventListener('pointercancel', onCancel)
    removeEventListener('keydown', onKey, true)
    list.classList.remove('is-dragging')
    for (const { element } of rows) {
      element.classList.remove('is-taken', 'is-target')
      element.style.removeProperty('transform')
      element.style.removeProperty('--levels-moved')
    }
    if (isDone && (to !== from || level !== own.level)) onMove(id, spotAt(rest, to, level))
  }
  const onUp = () => end(true)
  const onCancel = () => end(false)
  const onKey = (event: KeyboardEvent) => {
    if (event.key !== 'Escape') return
    event.stopPropagation()
    end(false)
  }
  grip.addEventListener('pointermove', onPointerMove)
  grip.addEventListener('pointerup', onUp)
  grip.addEventListener('pointercancel', onCancel)
  addEventListener('keydown', onKey, true)
}
