/** Finds the time of the edit from which a converted register was computed. See DESIGN.md. */
import { readableSnapshot } from '../document/bare-doc.ts'
import { isChange, openChange } from '../document/change.ts'
import * as $ from '../kernel/members.ts'
import { isSame, type Target } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import { RepeatedEdits } from '../repeat/edits.ts'
import type { LwwRegister } from '../types/lww-register.ts'
import type { Inputs } from './inputs.ts'
import { Outcome } from './outcome.ts'
import type { Doc, Trial } from './trial.ts'
import { addressOf, hasChildren, type Step, stepsTo, valueAt, valuesUnlike } from './values.ts'

export interface Edits {
  readonly base: readonly Uint8Array[]
  /** Changes or snapshots that apply to `base`. */
  readonly parts: readonly Uint8Array[]
  /** The time of the last. */
  readonly timeMicros: number
}

/** A value of the old form that the edits have written. */
interface Edited {
  readonly steps: readonly Step[]
  /** The id or key of the innermost record around it, or the empty string. */
  readonly record: string
  /** Undefined if it cannot be reverted by itself. */
  readonly was: Target | undefined
  readonly is: Target
  readonly timeMicros: number
}

/** Some edited values, such as those of one field of the schema in all records. */
interface Group {
  readonly values: readonly Edited[]
  readonly byRecord: ReadonlyMap<string, readonly Edited[]>
  /** What the migrations write if these values keep their former content. Null if they throw. */
  without?: Outcome | null
}

/** The old form with the edits. */
export interface EditedDoc {
  readonly doc: Doc
  /** The time of the last edit of each container, by its address. Only an LWW register stores its time. */
  readonly times: ReadonlyMap<string, number>
}

const groupOf = (values: readonly Edited[]): Group => ({
  values,
  byRecord: Map.groupBy(values, ({ record }) => record),
})

export const timeOf = (register: object): number => (register as LwwRegister).timeMicros

const latest = (values: readonly Edited[]): number =>
  values.reduce((time, { timeMicros }) => Math.max(time, timeMicros), 0)

export class EditTimes {
  readonly #trial: Trial
  readonly #inputs: Inputs
  readonly #old: Doc
  readonly #after: Doc
  readonly #timeMicros: number
  readonly #edited: Group
  readonly #fields: readonly Group[]
  /** Whether all edits have one time. */
  readonly #isObvious: boolean
  #outcome: Outcome | undefined

  /** @param after the run with the edits. */
  constructor(trial: Trial, edits: Edits, old: EditedDoc, after: Doc, inputs: Inputs) {
    this.#inputs = inputs
    this.#trial = trial
    this.#old = old.doc
    this.#after = after
    this.#timeMicros = edits.timeMicros
    const edited = editedValues(old, trial.loadOld(edits.base), edits.timeMicros)
    this.#edited = groupOf(edited)
    this.#isObvious = edited.every(({ timeMicros }) => timeMicros === edited[0]?.timeMicros)
    const changed = edited.filter(({ was, is }) => was && !isSame(was, is))
    const fieldOf = ({ steps }: Edited): string => JSON.stringify(steps.map(({ name, isField }) => isField && name))
    this.#fields = Array.from(Map.groupBy(changed, fieldOf).values(), groupOf)
  }

  /** @param register one of the run with the edits, in which it has another value than in the run without them. */
  of(register: Target, isInNewRecord: boolean): number {
    if (this.#isObvious) return this.#edited.values[0]?.timeMicros || this.#timeMicros
    const steps = stepsTo(register)
    const read = this.#inputs.of(register)
    // Which of the edited values of a field is the source, from the strongest clue to the weakest.
    const timeAmong = ({ values, byRecord }: Group): number => {
      const within = (records: Iterable<string>) => [...records].flatMap((record) => byRecord.get(record) ?? [])
      const named = within(steps.map(({ name }) => name))
      const near = named.length > 0 ? preferring(named, ({ record }) => read.has(record)) : within(read)
      const isEqual = ({ is }: Edited): boolean => is[$.tag] === tags.lww && isSame(is, register)
      return latest(preferring(near.length > 0 ? near : values, isEqual))
    }
    // Unless one field is the cause, it is a record that was added, moved or deleted, or any of several fields.
    const otherwise = timeAmong(this.#edited) || this.#timeMicros
    const candidates = (isInNewRecord ? [] : this.#fields)
      .map((field) => ({ field, time: timeAmong(field) }))
      .sort((a, b) => b.time - a.time)
    // Each candidate may cost a run of the migrations.
    while (candidates.at(-1)?.time === otherwise) candidates.pop()
    return candidates.find(({ field }) => this.#dependsOn(field, steps))?.time ?? otherwise
  }

  #dependsOn(field: Group, register: readonly Step[]): boolean {
    this.#outcome ??= new Outcome(this.#trial, this.#after)
    if (field.without === undefined) field.without = this.#runWithout(field)
    return field.without === null || !this.#outcome.agreesWith(field.without, register)
  }

  #runWithout({ values }: Group): Outcome | null {
    try {
      const copy = this.#trial.loadOld([readableSnapshot(this.#old)], 'without')
      const revert = (): void => {
        const again = new RepeatedEdits()
        for (const { steps, was, is } of values) again.repeatIn(is, was as Target, valueAt(copy, steps))
      }
      copy.change(revert, { timeMicros: latest(values) + 1 })
      return new Outcome(this.#trial, this.#trial.migrate(copy))
    } catch {
      // Nobody has seen this state, so a migration may refuse it. Every register then counts as depending on the field.
      return null
    }
  }
}

/** Returns the values that fit, or all if none does. */
function preferring(values: readonly Edited[], fits: (value: Edited) => boolean): readonly Edited[] {
  const fitting = values.filter(fits)
  return fitting.length > 0 ? fitting : values
}

export function applyEdits(doc: Doc, { parts, timeMicros: last }: Edits): EditedDoc {
  const times = new Map<string, number>()
  let time = last
  const unsubscribe = doc.subscribe(({ patches }) => {
    for (const container of patches.flatMap(({ path }) => doc.find(path) ?? [])) times.set(addressOf(container), time)
  })
  for (const part of parts) {
    time = isChange(part) ? openChange(part).header.timeMicros : last
    doc.apply(part)
  }
  unsubscribe()
  return { doc, times }
}

const areAlike = (a: Target, b: Target): boolean => (a[$.tag] !== tags.lww || timeOf(a) === timeOf(b)) && isSame(a, b)

/** Returns what the edits have written. */
function editedValues({ doc: old, times }: EditedDoc, former: Doc, last: number): Edited[] {
  const unlike = [...valuesUnlike(former, old, areAlike), ...valuesUnlike(old, former, areAlike)]
  const addresses = new Set([...unlike.map(addressOf), ...times.keys()])
  return [...addresses].flatMap((address) => {
    const steps = JSON.parse(address) as Step[]
    const [was, is] = [former, old].map((doc) => valueAt(doc, steps))
    const record = steps.findLast(({ isField }) => !isField)?.name ?? ''
    if (is?.[$.tag] === tags.lww && !is.isBottom())
      return was && areAlike(was, is) ? [] : { steps, record, was, is, timeMicros: timeOf(is) }
    if (!is || !(times.has(address) || !isSame(was, is))) return []
    // The records of a list or tree are reverted by their own fields.
    return {
      steps,
      record,
      was: [was, is].some(hasChildren) ? undefined : was,
      is,
      timeMicros: times.get(address) ?? last,
    }
  })
}
