/**
 * Decides whether each edit in a request is applied to the current document or to a copy of the version at `since`. The
 * choice depends only on the edit itself and on other edits to overlapping parts of the document.
 */
import type { Container, Doc } from '@joinery/core'
import type { DocumentType, Operation } from '@joinery/sync'
import { Examples } from '../records/examples.ts'
import { Shape } from '../records/shape.ts'
import { namesDeleted, namesMoved } from './changed-targets.ts'
import { editsOf, joined } from './edits.ts'
import { entersConverted } from './replaced-json.ts'
import { ScopeSet } from './scope-set.ts'
import { type Scope, Scopes } from './scopes.ts'
import { isOutdated, isTransferred } from './transfers.ts'
import { isInUndeleted } from './undeleted.ts'
import { innermost, setsRecord, stepsOf, writesDifference } from './whole-values.ts'

/** The edits of one operation that are applied together as one change. */
export interface Part {
  readonly op: Operation
  readonly isOnCopy: boolean
  /** Whether this is a `move` or `copy` step whose source may have been edited concurrently. */
  readonly isTransfer: boolean
}

interface Edit extends Part {
  isOnCopy: boolean
  readonly scopes: readonly Scope[]
}

const REMOVING = ['remove', 'merge', 'patch']

/** Splits each operation into groups of edits, in the order in which they are applied. */
export function plan(present: Doc, past: Doc, type: DocumentType, ops: readonly Operation[]): Part[][] {
  const planner = new Planner(present, past, type)
  const edits = ops.map((op) => editsOf(op).map((edit) => planner.next(edit)))
  addPrerequisites(edits.flat())
  return ops.map((op, index) => partsOf(op, edits[index] as Edit[]))
}

class Planner {
  readonly #present: Doc
  readonly #past: Doc
  readonly #type: DocumentType
  readonly #scopes: Scopes
  readonly #shapes: readonly (readonly [Doc, Shape])[]
  readonly #onCopy = new ScopeSet()
  /** The scopes of earlier steps that moved or copied concurrently edited values. */
  readonly #transferred = new ScopeSet()
  /** The scopes of the edits planned so far, keyed by the depth of each edit's target. */
  readonly #byDepth = new Map<number, ScopeSet>()
  /** The scopes of earlier edits that may have removed keys of a map. */
  readonly #removing = new ScopeSet()
  readonly #outdated = new Map<Container, boolean>()

  constructor(present: Doc, past: Doc, type: DocumentType) {
    this.#present = present
    this.#past = past
    this.#type = type
    this.#scopes = new Scopes(past, type)
    const examples = new Examples(present)
    this.#shapes = [past, present].map((doc) => [doc, Shape.of(doc.find([]) as Container, { examples })])
  }

  next(op: Operation): Edit {
    const scopes = this.#scopes.of(op)
    const depth = stepsOf(this.#type, op).length
    const isTransfer =
      isTransferred(this.#past, this.#type, op) &&
      (this.#transferred.overlaps(scopes.slice(0, 1)) || this.#isOutdated(scopes[0]?.found))
    if (isTransfer) this.#transferred.add(scopes)
    const isOnCopy = isTransfer || this.#buildsOnRequest(op, scopes, depth) || this.#needsCopy(op, scopes)
    if (isOnCopy) this.#onCopy.add(scopes)
    if (REMOVING.includes(`${innermost(op).type}`)) this.#removing.add(scopes)
    if (!this.#byDepth.has(depth)) this.#byDepth.set(depth, new ScopeSet())
    this.#byDepth.get(depth)?.add(scopes)
    return { op, scopes, isOnCopy, isTransfer }
  }

  /**
   * Whether an edit must be applied to the offline copy because it depends on earlier edits in the same request.
   * Without the copy, dependencies are tracked only within each container.
   */
  #buildsOnRequest(op: Operation, scopes: readonly Scope[], depth: number): boolean {
    if (this.#onCopy.overlaps(scopes)) return true
    // These compare with what their author saw, which includes the earlier edits.
    const { type } = innermost(op)
    if ((type === 'set' || type === 'patch') && this.#removing.overlaps(scopes)) return true
    const compares = type === 'merge' || setsRecord(op)
    return [...this.#byDepth].some(([other, earlier]) => (other !== depth || compares) && earlier.overlaps(scopes))
  }

  #needsCopy(op: Operation, scopes: readonly Scope[]): boolean {
    const [present, past, type] = [this.#present, this.#past, this.#type]
    return (
      this.#shapes.some(([doc, shape]) => writesDifference(doc, type, op, shape)) ||
      namesDeleted(present, past, type, op) ||
      namesMoved(present, past, type, op) ||
      entersConverted(present, past, type, op) ||
      scopes.some((scope) => isInUndeleted(present, past, scope))
    )
  }

  #isOutdated(source: Container | undefined): boolean {
    if (source === undefined) return false
    if (!this.#outdated.has(source)) this.#outdated.set(source, isOutdated(source, this.#present))
    return this.#outdated.get(source) === true
  }
}

/** Assigns an edit's prerequisites to the offline copy if the edit runs there. The copy receives no other changes. */
function addPrerequisites(edits: readonly Edit[]): void {
  const [written, counted] = [new ScopeSet(), new ScopeSet()]
  for (const edit of edits.toReversed()) {
    const orders = edit.scopes.flatMap((scope) => scope.counted)
    edit.isOnCopy ||= written.overlaps([...edit.scopes, ...orders]) || counted.overlaps(edit.scopes)
    if (!edit.isOnCopy) continue
    written.add(edit.scopes)
    counted.add(orders)
  }
}

/** Groups an operation's edits into parts. Edits on the copy go first, as they never depend on the others. */
function partsOf(op: Operation, edits: readonly Edit[]): Part[] {
  const groups: Edit[][] = [[]]
  for (const edit of edits) {
    if (edit.isTransfer) groups.push([edit], [])
    else if (edit.isOnCopy) groups.at(-1)?.push(edit)
  }
  return [...groups, edits.filter(({ isOnCopy }) => !isOnCopy)].flatMap((group) => {
    const ops = group.map((edit) => edit.op)
    return group[0] === undefined ? [] : [{ ...group[0], op: joined(op, ops) }]
  })
}
