/** Finds the time of the edit from which a converted register was computed. See DESIGN.md. */
import { readableSnapshot } from '../document/bare-doc.ts'
import { isChange, openChange } from '../document/change.ts'
import * as $ from '../kernel/members.ts'
import { isSame, type Target } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import { RepeatedEdits } from '../repeat/edits.ts'
import { idsBy } from '../reseed/names.ts'
import type { LwwRegister } from '../types/lww-register.ts'
import type { Inputs } from './inputs.ts'
import type { Doc, Trial } from './trial.ts'
import { addressOf, hasChildren, type Step, stepsTo, valueAt, valuesOf } from './values.ts'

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

/** The edited values of one field of the schema, in all records. */
interface Field {
  readonly values: readonly Edited[]
  /** What the migrations write if these values keep their former content. */
  without?: Outcome
}

/** The registers of a trial run, under addresses that are equal in all runs. */
interface Outcome {
  readonly registers: ReadonlyMap<string, string>
  readonly neutral: (text: string) => string
}

export const timeOf = (register: object): number => (register as LwwRegister).timeMicros

const latest = (values: readonly Edited[]): number =>
  values.reduce((time, { timeMicros }) => Math.max(time, timeMicros), 0)

export class EditTimes {
  readonly #trial: Trial
  readonly #inputs: Inputs
  readonly #old: Doc
  readonly #timeMicros: number
  readonly #edited: readonly Edited[]
  readonly #fields: readonly Field[]
  readonly #outcome: Outcome

  /** @param after the run with the edits. */
  constructor(trial: Trial, edits: Edits, after: Doc, inputs: Inputs) {
    this.#inputs = inputs
    this.#trial = trial
    this.#old = trial.loadOld(edits.base)
    this.#timeMicros = edits.timeMicros
    this.#edited = applyEdits(this.#old, trial.loadOld(edits.base), edits)
    const changed = this.#edited.filter(({ was, is }) => was && !isSame(was, is))
    const fieldOf = ({ steps }: Edited): string => JSON.stringify(steps.map(({ name, isField }) => isField && name))
    this.#fields = Array.from(Map.groupBy(changed, fieldOf).values(), (values) => ({ values }))
    this.#outcome = outcomeOf(trial, after)
  }

  /** @param register one of the run with the edits, in which it has another value than in the run without them. */
  of(register: Target, isInNewRecord: boolean): number {
    const names = new Set(stepsTo(register).map(({ name }) => name))
    const wasRead = this.#inputs.of(register)
    // Which of the edited values of a field is the source, from the strongest clue to the weakest.
    const clues: ((value: Edited) => boolean)[] = [
      ({ record }) => names.has(record),
      ({ record }) => wasRead(record),
      ({ is }) => is[$.tag] === tags.lww && isSame(is, register),
    ]
    const timeAmong = (values: readonly Edited[]): number =>
      latest(clues.reduce((left, fits) => (left.some(fits) ? left.filter(fits) : left), values))
    const address = this.#outcome.neutral(addressOf(register))
    const dependsOn = (field: Field): boolean => {
      field.without ??= this.#runWithout(field)
      return field.without.registers.get(address) !== this.#outcome.registers.get(address)
    }
    const isObvious = this.#edited.every(({ timeMicros }) => timeMicros === this.#edited[0]?.timeMicros)
    const source = (isInNewRecord || isObvious ? [] : this.#fields)
      .map((field) => ({ field, time: timeAmong(field.values) }))
      .sort((a, b) => b.time - a.time)
      .find(({ field }) => dependsOn(field))
    // Otherwise the cause is a record that was added, moved or deleted, or several fields of which each would suffice.
    return source?.time ?? (timeAmong(this.#edited) || this.#timeMicros)
  }

  #runWithout({ values }: Field): Outcome {
    try {
      const copy = this.#trial.loadOld([readableSnapshot(this.#old)], 'without')
      const revert = (): void => {
        const again = new RepeatedEdits()
        for (const { steps, was, is } of values) again.repeatIn(is, was as Target, valueAt(copy, steps))
      }
      copy.change(revert, { timeMicros: latest(values) + 1 })
      return outcomeOf(this.#trial, this.#trial.migrate(copy))
    } catch {
      // Nobody has seen this state, so a migration may refuse it. Every register then counts as depending on the field.
      return { registers: new Map(), neutral: String }
    }
  }
}

/** Applies the edits to `old`, and returns what they have written. */
function applyEdits(old: Doc, former: Doc, { parts, timeMicros: last }: Edits): Edited[] {
  // Only an LWW register stores its time.
  const times = new Map<string, number>()
  let time = last
  old.subscribe(({ patches }) => {
    for (const container of patches.flatMap(({ path }) => old.find(path) ?? [])) times.set(addressOf(container), time)
  })
  for (const part of parts) {
    time = isChange(part) ? openChange(part).header.timeMicros : last
    old.apply(part)
  }
  const addresses = new Set([...[former, old].flatMap(valuesOf).map(addressOf), ...times.keys()])
  return [...addresses].flatMap((address) => {
    const steps = JSON.parse(address) as Step[]
    const [was, is] = [former, old].map((doc) => valueAt(doc, steps))
    const record = steps.findLast(({ isField }) => !isField)?.name ?? ''
    if (is?.[$.tag] === tags.lww && !is.isBottom())
      return was && timeOf(was) === timeOf(is) && isSame(was, is)
        ? []
        : { steps, record, was, is, timeMicros: timeOf(is) }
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

/** Names each record that the run has made after its source. */
function outcomeOf({ authors, sources }: Trial, doc: Doc): Outcome {
  const [made, labels, counts] = [idsBy(authors), new Map<string, string>(), new Map<string, number>()]
  const values = valuesOf(doc)
  for (const [id] of values.flatMap((value) => [...addressOf(value).matchAll(made)])) {
    if (labels.has(id)) continue
    const source = sources.of(id, 'earlier') ?? ''
    counts.set(source, (counts.get(source) ?? 0) + 1)
    labels.set(id, `${source}#${counts.get(source)}`)
  }
  const neutral = (text: string): string => text.replace(made, (id) => labels.get(id) ?? '')
  const entryOf = (register: Target) => [neutral(addressOf(register)), neutral(JSON.stringify(register))] as const
  return { registers: new Map(values.filter((value) => value[$.tag] === tags.lww).map(entryOf)), neutral }
}
