/** Compares the final document with what its authors meant. */
import type { Intention, Ledger } from './ledger.ts'
import { type Content, format, type Mark, nameOf } from './place.ts'

/** A broken promise. Shrinking keeps its kind. */
export class Violation extends Error {
  readonly kind: string

  constructor(kind: string, message: string) {
    super(message)
    this.kind = kind
  }
}

export function judge(ledger: Ledger, document: readonly Content[], tolerated: readonly string[]): void {
  const found = new Set<Mark>()
  for (const content of document) {
    for (const mark of content.marks) {
      const kind = found.has(mark) ? 'doubled' : faultOf(ledger, mark, content)
      if (kind !== undefined && !tolerated.includes(kind)) throw new Violation(kind, `${mark} in ${format(content)}`)
      found.add(mark)
    }
  }
  for (const [mark, intention] of ledger.intentions) {
    // If the mark's record is gone, the record's own mark decides whether that is right.
    const content = document.find((each) => nameOf(each) === nameOf(intention.target))
    if (content !== undefined && !found.has(mark) && mustStay(intention)) {
      throw new Violation('lost', `${mark} of ${intention.edit.author} from ${format(content)}`)
    }
  }
}

function faultOf(ledger: Ledger, mark: Mark, content: Content): string | undefined {
  const intention = ledger.intentions.get(mark)
  if (intention === undefined) return 'invented'
  if (nameOf(intention.target) !== nameOf(content)) return 'misplaced'
  if (mustGo(ledger, intention)) return 'revived'
  return content.kind === 'sequence' && !keepsOrder(ledger, mark, intention.target, content) ? 'reordered' : undefined
}

/** Whether a mark is on the same side of every other as when it was written, unless one of them was moved. */
function keepsOrder({ intentions }: Ledger, mark: Mark, then: Content, now: Content): boolean {
  const isMoved = (each: Mark) => intentions.get(each)?.events.some(({ effect }) => effect === 'move')
  const follows = ({ marks }: Content, other: Mark) => marks.indexOf(other) < marks.indexOf(mark)
  const others = then.marks.filter((other) => now.marks.includes(other) && !isMoved(other))
  return isMoved(mark) || others.every((other) => follows(then, other) === follows(now, other))
}

/** A mark must stay if everyone who removed it has restored it. */
function mustStay({ edit, events }: Intention): boolean {
  const removers = new Set<string>()
  for (const { effect, edit: later } of events) {
    if (effect === 'remove') removers.add(later.author)
    if (effect === 'restore' && !later.isExcused) removers.delete(later.author)
  }
  return !edit.isExcused && removers.size === 0
}

/** Whether a mark must be absent: an author removed it and made no later undo. */
function mustGo({ edits, undos }: Ledger, { target, events }: Intention): boolean {
  if (events.some(({ effect }) => effect === 'restore' || (target.keepsEdited && effect !== 'remove'))) return false
  return events.some(({ effect, edit }) => {
    const isUndone = undos.some((undo) => undo.author === edit.author && edits.indexOf(undo) > edits.indexOf(edit))
    return effect === 'remove' && !edit.isExcused && !isUndone
  })
}
