/**
 * Reapplies edits to a document that is missing some of the edits before them. The original changes cannot be used: an
 * insertion may follow a missing element, and a counter total may include missing increments. Each edit is therefore
 * reconstructed by diffing the document before and after it.
 */
import type { JsonValue } from '../codec/json.ts'
import type { SchemaDoc } from '../document/doc.ts'
import type { ChangeOptions } from '../document/doc-types.ts'
import type { Anchoring } from '../kernel/container.ts'
import type { Stamp } from '../kernel/registers/writes.ts'
import * as tags from '../kernel/tags.ts'
import type { Tree } from '../types/tree.ts'
import { RepeatedElements } from './elements.ts'
import * as $ from './keys.ts'
import { RepeatedNodes } from './nodes.ts'
import {
  type Guard,
  isSame,
  type Merging,
  type Repetition,
  specFrom,
  type Target,
  type Typing,
  type Writes,
} from './target.ts'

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
  /** Selects further parts of edits to skip. */
  readonly guard?: Guard
  /** Translates the generated ids in a string, if the target has the same content under other ids. */
  readonly rename?: Repetition['rename']
}

export class RepeatedEdits {
  /** False once any part of an edit has been skipped. */
  isComplete = true
  /** Whether part of the last edit was skipped or adapted because it depends on edits that the target lacks. */
  isDependent = false
  readonly #anchoring: Anchoring | undefined
  readonly #guard: Guard | undefined
  #typing: Typing | undefined
  #writes: Writes | undefined
  readonly #edit: Repetition & { steps: Repetition['steps'] }
  /** Relates the ids of elements to those of their copies. @internal */
  readonly ids: RepeatedElements
  readonly #nodes: RepeatedNodes

  constructor({ isDiscarding = false, anchoring, merging, guard, rename }: RepeatOptions = {}) {
    this.#edit = {
      steps: undefined,
      isDiscarding,
      merging,
      rename,
      repeat: this.repeatIn.bind(this),
      skip: () => {
        this.isComplete = false
        this.isDependent = true
      },
      adapt: () => {
        this.isDependent = true
      },
    }
    this.ids = new RepeatedElements(this.#edit)
    this.#nodes = new RepeatedNodes(this.#edit)
    this.#guard = guard
    this.#anchoring = anchoring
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
    this.#writes = writes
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
    const tag = is[$.tag]
    if (tag === tags.text && was && to && this.#typing?.repeat(was, is, to, this.ids)) return
    if (to === undefined) {
      if (!isSame(was, is)) this.#edit.skip()
    } else if (was && this.#guard?.refuses(was, is, to, this.ids, this.#typing)) this.#edit.skip()
    else if (tag === tags.tree) this.#nodes.repeat(...([was, is, to] as unknown as [Tree | undefined, Tree, Tree]))
    else if (tag === tags.ormap) this.#keys(was, is, to)
    else if (tag === tags.rga || tag === tags.text) this.ids.repeat(was, is, to)
    else if (tag === tags.struct) this.#fields(was, is, to)
    else if (this.#isEdited(was, is) && !this.#reverts(is, to)) this.#write(was, is, to)
  }

  #isEdited(was: Target | undefined, is: Target): boolean | undefined {
    return !isSame(was, is) || this.#writes?.has(is)
  }

  /** Whether an edit merely reverts discarded edits, so that the target already has its result. */
  #reverts(is: Target, to: Target | undefined): boolean | undefined {
    return this.#edit.isDiscarding && to?.isBottom() === false && isSame(is, to)
  }

  #fields(was: Target | undefined, is: Target, to: Target): void {
    const names =
      (was && this.#typing?.fieldsOf?.(was, is)) ??
      Object.keys({ ...(was?.toJSON() as object), ...(is.toJSON() as object) })
    // In a rich text, `text` must be written before `formats`, which refers to its characters.
    const repeat = (): void => {
      for (const name of names.sort().reverse()) this.#field(was, is, to, name)
    }
    if (was && this.#guard) this.#guard.aroundFields({ was, is, to, ids: this.ids, typing: this.#typing }, repeat)
    else repeat()
  }

  #write(was: Target | undefined, is: Target, to: Target): void {
    const before = was?.toJSON()
    const now = this.ids.renamed(is.toJSON())
    switch (is[$.tag]) {
      case tags.ewflag:
      case tags.dwflag:
        if (now) to.enable()
        else to.disable()
        break
      case tags.lww:
        setLww(
          to,
          is.value === undefined ? undefined : now,
          this.#edit.merging?.stamp(was, is, to) ?? this.#writes?.stamp(is),
        )
        break
      case tags.mvreg:
        // A single edit leaves at most one value in the register.
        if (isSame(now, [])) to.observedReset()
        else to.set((now as JsonValue[])[0] as JsonValue)
        break
      default:
        if (is[$.tag] <= tags.bcounter) this.#count(to, Number(now), Number(before ?? 0))
        else this.#members(this.ids.renamed(before ?? []) as JsonValue[], now as JsonValue[], to)
        for (const elem of this.#writes?.added(is) ?? []) to.add(this.ids.renamed(elem))
    }
  }

  #count(to: Target, now: number, before: number): void {
    if (now > before) to.increment(now - before)
    else if (now < before && to[$.tag] !== tags.gcounter) to.decrement(before - now)
    else if (now < before) {
      // A grow-only counter decreases only if its map key was removed and recreated.
      to[$.reset]()
      if (now > 0) to.increment(now)
    }
  }

  #members(before: readonly JsonValue[], now: readonly JsonValue[], to: Target): void {
    const [old, all] = [before, now].map((elems) => new Set(elems.map((elem) => JSON.stringify(elem)))) as [
      Set<string>,
      Set<string>,
    ]
    for (const elem of before) if (!all.has(JSON.stringify(elem)) && to.has(elem)) to.remove(elem)
    for (const elem of now) if (!old.has(JSON.stringify(elem)) && !to.has(elem)) to.add(elem)
  }

  #keys(was: Target | undefined, is: Target, to: Target): void {
    const keys = new Set(is.keys())
    for (const key of was?.keys() ?? []) if (!keys.has(key)) this.#remove(was as Target, to, key)
    for (const key of keys) if (was === undefined || this.#edit.steps?.has(key) !== false) this.#key(was, is, to, key)
  }

  #remove(was: Target, to: Target, key: string): void {
    const name = this.ids.renamed(key)
    if (!this.#edit.merging?.isEdited(was[$.find](key), to[$.find](name))) to.remove(name)
  }

  #key(was: Target | undefined, is: Target, to: Target, key: string): void {
    const value = is[$.find](key) as Target
    const tag = value[$.tag]
    const name = this.ids.renamed(key)
    const [former, present] = [was?.[$.find](key, tag), to[$.find](name)]
    // A key may hold values of several types. The most recently written one is visible.
    const hasShown = former !== undefined && was?.[$.find](key)?.[$.tag] === tag
    if (hasShown && !this.#isEdited(former, value)) return
    if (this.#guard?.refusesKey(was, is, to, key, this.ids)) {
      this.#edit.skip()
      return
    }
    const isReplaced = present && was?.[$.find](key, present[$.tag]) && !is[$.find](key, present[$.tag])
    if (isReplaced) this.#remove(was as Target, to, key)
    if (tag === tags.lww) {
      const stamp = this.#edit.merging?.stamp(former, value, present) ?? this.#writes?.stamp(value)
      if (stamp !== false) to.setLww(name, this.#anchored(is, to, key, this.ids.renamed(value.toJSON())), stamp)
    } else if (hasShown ? tag === tags.struct && present === undefined : this.#reverts(value, present))
      this.#edit.skip()
    else {
      const made = to.open(name, specFrom(is, tag))
      // Ensures that the key exists even if the value is empty.
      if (!hasShown) made[$.touch]()
      this.repeatIn(former, value, made)
    }
  }

  /** If a map value is a rich text format, re-anchors it to the recreated characters. Other values are unchanged. */
  #anchored(is: Target, to: Target, key: string, value: JsonValue): JsonValue {
    const locate = (text: object, id: string) => this.ids.indexIn(text as Target, id)
    const moved = this.#anchoring?.transfer({ from: is, to, key, locate }, value) ?? value
    if (moved !== value) this.#edit.adapt()
    return moved
  }
}

function setLww(to: Target, value: JsonValue | undefined, stamp: Stamp | false | undefined): void {
  if (stamp === false) return
  if (value !== undefined) to.set(value, stamp)
  else if (to[$.place].removable) to.observedReset()
  else if (to.value !== undefined) to.set(null)
}
