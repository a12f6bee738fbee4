/** Keeps the violations of one document up to date, by checking only what its patches have changed. */
import type { Doc, JsonValue, Patch } from '@joinery/core'
import { isArray } from '@joinery/core/internal'
import type { FieldTypes } from '@joinery/core/json-schema'
import { type CheckedValue, checkedValue, type Parts, type Step } from './checked-value.ts'
import type { Violation } from './constraints.ts'
import { escaped, type Rule, type Rules } from './rule.ts'

/** If the changes of a list have renumbered this many entries, it is cheaper to check all its elements. */
const RENUMBERED_MAX = 100_000

/** The entry of a value that has changed or is invalid, or that contains such a value. */
class Entry {
  /** What has to be checked again: some entries below, also the value's shape, or everything. */
  stale: 'below' | 'shape' | 'all' | undefined
  violations: readonly Violation[] = []
  below = new Map<Step, Entry>()
  renumbered = 0

  child(step: Step): Entry {
    return this.below.getOrInsertComputed(step, () => new Entry())
  }
}

/** The violations in the parts that have changed, before and after the changes. */
export interface Difference {
  readonly before: Violation[]
  readonly after: Violation[]
}

export class Violations {
  readonly rules: Rules
  readonly close: () => void
  readonly #doc: Doc
  readonly #types: FieldTypes
  readonly #root = new Entry()
  #difference: Difference = { before: [], after: [] }

  constructor(doc: Doc, types: FieldTypes, rules: Rules) {
    this.rules = rules
    this.#doc = doc
    this.#types = types
    this.#root.stale = 'all'
    this.close = doc.subscribe(({ patches }) => {
      for (const patch of patches) this.#note(patch)
    })
  }

  /** Checks what has changed since the last call. Returns undefined if that takes too many steps. */
  update(): Difference | undefined {
    const { validator, root } = this.rules
    validator.begin()
    if (this.#root.stale) this.#check(this.#root, root, checkedValue(this.#doc.find([]), this.#types), '')
    const difference = this.#difference
    this.#difference = { before: [], after: [] }
    return validator.isExhausted ? undefined : difference
  }

  #note(patch: Patch): void {
    let entry = this.#root
    for (const [depth, step] of patch.path.entries()) {
      if (entry.stale === 'all') return
      entry.stale = depth === patch.path.length - 1 ? 'shape' : (entry.stale ?? 'below')
      entry = entry.child(step)
    }
    if (entry.stale === 'all') return
    if (patch.type === 'delete') this.#splice(entry, patch.index, patch.count, 0)
    else if (patch.type === 'insert' && isArray(patch.value)) this.#splice(entry, patch.index, 0, patch.value.length)
    else entry.stale = 'all'
  }

  #splice(list: Entry, index: number, deleted: number, inserted: number): void {
    list.renumbered += list.below.size
    list.stale = list.renumbered > RENUMBERED_MAX ? 'all' : 'shape'
    const entries = list.below as Map<number, Entry>
    list.below = new Map()
    for (const [at, entry] of entries) {
      if (at >= index && at < index + deleted) this.#forget(entry)
      else list.below.set(at < index ? at : at + inserted - deleted, entry)
    }
    for (let i = 0; i < inserted; i += 1) list.child(index + i).stale = 'all'
  }

  #forget(entry: Entry): void {
    this.#record(entry, [], '')
    for (const each of entry.below.values()) this.#forget(each)
    entry.below.clear()
  }

  #record(entry: Entry, violations: readonly Violation[], at: string): void {
    for (const each of entry.violations) this.#difference.before.push(each)
    entry.violations = violations.map((each) => ({ ...each, at: at + each.at }))
    for (const each of entry.violations) this.#difference.after.push(each)
  }

  #check(entry: Entry, rule: Rule | undefined, value: CheckedValue | undefined, at: string): void {
    const { stale } = entry
    const parts = rule?.isDivisible ? value?.parts : undefined
    entry.stale = undefined
    entry.renumbered = 0
    if (rule === undefined || value === undefined || this.rules.validator.isExhausted) this.#forget(entry)
    else if (parts === undefined) {
      this.#forget(entry)
      this.#record(entry, rule.check(value.isText && !rule.readsText ? '' : value.render()), at)
    } else {
      if (stale === 'all') {
        this.#forget(entry)
        for (const step of parts.steps()) if (rule.below(step)) entry.child(step).stale = 'all'
      }
      if (stale !== 'below') this.#record(entry, rule.checkShape(shapeOf(parts, rule)), at)
      this.#checkBelow(entry, rule, parts, at)
    }
  }

  #checkBelow({ below }: Entry, rule: Rule, parts: Parts, at: string): void {
    for (const [step, entry] of below) {
      if (!entry.stale) continue
      const inner = rule.below(step)
      this.#check(entry, inner, inner && parts.at(step), `${at}/${escaped(step)}`)
      if (entry.violations.length === 0 && entry.below.size === 0) below.delete(step)
    }
  }
}

function shapeOf({ length, steps }: Parts, { readsNames }: Rule): JsonValue {
  if (length !== undefined) return Array<null>(length)
  return readsNames ? Object.fromEntries(Array.from(steps(), (name) => [name, null])) : {}
}
