/**
 * A document has one undo history. To undo in some fields only, their part of the latest step that has one is moved to
 * the top of the stack, and the document's undo runs as usual. Edits of different fields commute, so the order of the
 * others stays valid.
 */
import type { Step } from '../document/undo-steps.ts'
import * as $ from '../kernel/members.ts'
import { recordOf, type StoredRecord } from '../reads/records.ts'
import { type Scope, scopeOf, type UndoField } from './scope.ts'

/** A document of the client SDK, or the `root` of a `Doc` with its undo manager. */
export interface UndoableDocument<R> {
  /** The document's fields. */
  readonly root: R
  /** The document's undo history. */
  readonly undo: {
    /** Whether there is a step to undo. */
    readonly canUndo: boolean
    /** Undoes the last step. Returns a truthy value if anything changed. */
    undo(): unknown
    /** Redoes the last undone step. Returns a truthy value if anything changed. */
    redo(): unknown
  }
}

/** Undoes and redoes the local edits of some fields. */
export interface FieldUndo {
  /** Whether the fields have a step to undo. */
  readonly canUndo: boolean
  /** Whether the fields have an undone step to redo. */
  readonly canRedo: boolean
  /** Undoes the last step in the fields. Returns whether anything changed. */
  undo(): boolean
  /** Reapplies the last undone step in the fields. Returns whether anything changed. */
  redo(): boolean
}

type Action = 'undo' | 'redo'

/**
 * Returns undo and redo for the given fields and everything in them. If a step also edited other fields, those edits
 * stay in the document's history. Starts recording. Throws `CORE_SCHEMA_INVALID` for an unknown name.
 *
 *     const undo = limitUndo(doc, 'description', (root) => root.cards.byId(id)?.body)
 */
export function limitUndo<R extends object>(doc: UndoableDocument<R>, ...fields: readonly UndoField<R>[]): FieldUndo {
  for (const field of fields) if (typeof field === 'string') scopeOf(doc.root, field)
  // Reading a client's `undo` starts recording.
  void doc.undo

  function latest(action: Action): Latest | undefined {
    const stack = stackOf(doc, action)
    if (stack.length === 0) return undefined
    const scopes = fields.map((field) => scopeOf(doc.root, field))
    const scope: Scope = (address) => scopes.some((includes) => includes(address))
    const index = stack.findLastIndex(({ effects }) => effects.some(({ address }) => scope(address)))
    return index < 0 ? undefined : { stack, index, scope }
  }

  function run(action: Action): boolean {
    const found = latest(action)
    if (found === undefined) return false
    const before = [...found.stack]
    raise(found)
    try {
      return Boolean(doc.undo[action]())
    } catch (error) {
      found.stack.splice(0, Infinity, ...before)
      throw error
    }
  }

  return {
    get canUndo() {
      return latest('undo') !== undefined
    },
    get canRedo() {
      return latest('redo') !== undefined
    },
    undo: () => run('undo'),
    redo: () => run('redo'),
  }
}

/** The latest step of a stack that has effects in a scope. */
interface Latest {
  readonly stack: Step[]
  readonly index: number
  readonly scope: Scope
}

/** Returns the steps that an action takes from. Not cached, because a client can replace its document's state. */
function stackOf({ root }: UndoableDocument<object>, action: Action): Step[] {
  const [top] = recordOf(root) as StoredRecord
  const [done = [], undone = []] = (top[$.place].site.steps?.() ?? []) as Step[][]
  return action === 'undo' ? done : undone
}

/** Moves a step's effects in the scope to a step of their own, at the top of the stack. */
function raise({ stack, index, scope }: Latest): void {
  const step = stack[index] as Step
  const others = step.effects.filter(({ address }) => !scope(address))
  stack.splice(index, 1, ...(others.length > 0 ? [{ ...step, effects: others }] : []))
  stack.push({ ...step, effects: step.effects.filter(({ address }) => scope(address)) })
}
