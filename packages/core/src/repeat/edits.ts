/**
 * Reapplies edits to a document that is missing some of the edits before them. The original changes cannot be used: an
 * insertion may follow a missing element, and a counter total may include missing increments. Each edit is therefore
 * reconstructed by diffing the document before and after it. Each type but structs and texts brings its own
 * `Repeater`.
 */
import type { SchemaDoc } from '../document/doc.ts'
import type { ChangeOptions } from '../document/doc-types.ts'
import type { Anchoring } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { isSame, type Merging, type Repetition, type Target, type Typing, type Writes } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import { RepeatedElements } from './elements.ts'

type AnyDoc = Pick<SchemaDoc, 'find'>

export interface Difference {
  readonly before: AnyDoc
  readonly after: AnyDoc
  /** The root fields to compare. */
  readonly fields: Iterable<string>
  /** Limits the diff to the paths found by `stepsIn`. By default, the fields are compared in full. */
  readonly steps?: ReadonlySet<string> | undefined
  /** Limits the diff of texts to the ranges found by `typingIn`. */
  readonly typing?: Typing | undefined
  /** Repeats writes with their original times, including those that changed no value. */
  readonly writes?: Writes
}

export interface RepeatOptions {
  /** Whether the target's missing edits are permanently discarded. If so, later edits that revert them are skipped. */
  readonly isDiscarding?: boolean
  /** Hooks that reattach formatting to recreated characters. Needed if the schema contains rich text. */
  readonly anchoring?: Anchoring | undefined
  readonly merging?: Merging
  readonly skipsKey?: Repetition['skipsKey']
  /** Translates the generated ids in a string, if the target has the same content under other ids. */
  readonly rename?: Repetition['rename']
}

export class RepeatedEdits {
  /** False once any part of an edit has been skipped. */
  isComplete = true
  /** Whether part of the last edit was skipped or adapted because it depends on edits that the target lacks. */
  isDependent = false
  #typing: Typing | undefined
  readonly #edit: Repetition & { steps: Repetition['steps']; writes: Repetition['writes'] }
  /** Relates the ids of elements to those of their copies. @internal */
  declare readonly ids: RepeatedElements

  constructor({ isDiscarding = false, anchoring, merging, skipsKey, rename }: RepeatOptions = {}) {
    const skip = (): void => {
      this.isComplete = false
      this.isDependent = true
    }
    const adapt = (): void => {
      this.isDependent = true
    }
    this.ids = new RepeatedElements({ adapt, merging, rename, skip })
    this.#edit = {
      steps: undefined,
      writes: undefined,
      ids: this.ids,
      anchoring,
      skipsKey,
      isDiscarding,
      merging,
      rename,
      repeat: this.repeatIn.bind(this),
      isEdited: (was, is) => !isSame(was, is) || this.#edit.writes?.has(is),
      reverts: (is, to) => isDiscarding && to?.isBottom() === false && isSame(is, to),
      skip,
      adapt,
    }
  }

  /** Returns the new change, or undefined if nothing was applied. Errors from containers propagate. */
  repeat(
    doc: Pick<SchemaDoc, 'find' | 'change'>,
    { before, after, fields, steps, typing, writes }: Difference,
    options?: ChangeOptions,
  ): Uint8Array | undefined {
    const [was, is, to] = [before, after, doc].map((each) => each.find([]) as Target) as [Target, Target, Target]
    this.#edit.steps = steps
    this.#typing = typing
    this.#edit.writes = writes
    this.isDependent = false
    return doc.change(() => {
      for (const name of fields) this.#field(was, is, to, name)
    }, options)
  }

  /** Whether `value` equals `original` after mapping list element ids to their new ids. */
  corresponds(value: unknown, original: unknown): boolean {
    return isSame(value, this.ids.renamed(original))
  }

  #field(was: Target | undefined, is: Target, to: Target, name: string): void {
    // If the edit emptied the field, take its type from the version before the edit.
    const tag = (is[$.find](name) ?? was?.[$.find](name))?.[$.tag]
    const field = tag && is[$.childAt](name, tag)
    if (field) this.repeatIn(was?.[$.find](name, field[$.tag]), field, to[$.childAt](name, field[$.tag]))
  }

  /** Applies the difference between `was` and `is` to `to`. Must run inside a change of `to`'s document. */
  repeatIn(was: Target | undefined, is: Target, to: Target | undefined): void {
    const edit = this.#edit
    const tag = is[$.tag]
    if (tag === tags.text && was && to && this.#typing?.repeat(was, is, to, this.ids)) return
    if (to === undefined) {
      if (!isSame(was, is)) edit.skip()
    } else if (tag === tags.text) this.ids.repeatText(was, is, to)
    else if (tag === tags.struct) this.#fields(was, is, to)
    // A container with children compares each of them.
    else if ($.find in Object(is) || (edit.isEdited(was, is) && !edit.reverts(is, to)))
      to[$.repeater]()(was, is, to, edit)
  }

  #fields(was: Target | undefined, is: Target, to: Target): void {
    const names =
      (was && this.#typing?.fieldsOf?.(was, is)) ??
      Object.keys({ ...(was?.toJSON() as object), ...(is.toJSON() as object) })
    // In a rich text, `text` must be written before `formats`, which refers to its characters.
    for (const name of names.sort().reverse()) this.#field(was, is, to, name)
  }
}
