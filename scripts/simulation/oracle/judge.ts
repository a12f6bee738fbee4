/** Compares the final document with what its authors meant. */
import type { Edit, Intention, Ledger } from './ledger.ts'
import { type Content, format, type Mark, nameOf } from './place.ts'

/** A broken promise. Shrinking keeps its kind. */
export class Violation extends Error {
  readonly kind: string

  constructor(kind: string, message: string) {
    super(message)
    this.kind = kind
  }
}

export function judge(ledger: Ledger, document: readonly Content[]): void {
  const found = new Set<Mark>()
  for (const content of document) {
    for (const mark of content.marks) {
      const kind = found.has(mark) ? 'doubled' : faultOf(ledger, mark, content)
      if (kind !== undefined) throw new Violation(kind, `${mark} in ${format(content)}`)
      found.add(mark)
    }
  }
  for (const [mark, intention] of ledger.intentions) {
    // If the mark's record is gone, the record's own mark decides whether that is right.
    const content = document.find((each) => nameOf(each) === nameOf(intention.target))
    if (content !== undefined && !found.has(mark) && mustStay(intention))
      throw new Violation('lost', `${mark} of ${intention.edit.author} is missing from ${format(content)}`)
    if (ledger.hasPurged && !found.has(mark) && wasEditedLast(intention))
      throw new Violation('lost', `the record ${mark} is missing, although it was edited after its last removal`)
  }
}

/** No removal can have seen such an edit, so the record must stay. */
function wasEditedLast({ edit, target, events }: Intention): boolean {
  const last = events.findLast(({ effect }) => effect === 'edit' || effect === 'remove')
  return target.keepsEdited === true && !edit.isExcused && last?.effect === 'edit' && !last.edit.isExcused
}

function faultOf(ledger: Ledger, mark: Mark, content: Content): string | undefined {
  const intention = ledger.intentions.get(mark)
  if (intention === undefined) return 'invented'
  if (intention.edit.isForbidden) return 'unauthorized'
  // An edit keeps a record whose creation is lost, but no other record may lose its name.
  if (content.nameless?.includes(mark) && !intention.edit.isExcused) return 'lost'
  if (nameOf(intention.target) !== nameOf(content)) return 'misplaced'
  if (bindingRemovals(ledger, intention).length > 0) return 'revived'
  const passed = content.kind === 'sequence' ? passedMarks(ledger, mark, intention.target, content) : []
  return passed.length > 0 ? 'reordered' : undefined
}

/** Returns the marks that are on another side of a mark than when it was written, unless one of them was moved. */
function passedMarks({ intentions }: Ledger, mark: Mark, then: Content, now: Content): Mark[] {
  const isMoved = (each: Mark) => intentions.get(each)?.events.some(({ effect }) => effect === 'move')
  const follows = ({ marks }: Content, other: Mark) => marks.indexOf(other) < marks.indexOf(mark)
  const others = then.marks.filter((other) => now.marks.includes(other) && !isMoved(other))
  return isMoved(mark) ? [] : others.filter((other) => follows(then, other) !== follows(now, other))
}

/** A mark must stay if each removal was taken back by its author. Two tabs of a device may each have removed it. */
function mustStay({ edit, events }: Intention): boolean {
  const removers: string[] = []
  for (const { effect, edit: later } of events) {
    const at = removers.indexOf(later.author)
    if (effect === 'remove') removers.push(later.author)
    if (effect === 'restore' && !later.isExcused && at >= 0) removers.splice(at, 1)
  }
  return !edit.isExcused && removers.length === 0
}

/** Returns the removals that require a mark to be absent: their authors have made no later undo. */
function bindingRemovals({ edits, undos }: Ledger, { target, events }: Intention): Edit[] {
  if (events.some(({ effect }) => effect === 'restore' || (target.keepsEdited && effect !== 'remove'))) return []
  return events.flatMap(({ effect, edit }) => {
    const isUndone = undos.some((undo) => undo.author === edit.author && edits.indexOf(undo) > edits.indexOf(edit))
    return effect === 'remove' && !edit.isExcused && !isUndone ? [edit] : []
  })
}
