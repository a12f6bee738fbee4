/** Finds the fields that a rule names in a document with the schema of `schemaOf`. */
import type { JsonValue, OrMap } from '@joinery/core'
import type { Rule, Step } from '../map/rule.ts'

/** What the agent uses of registers, flags and counters. The rule's type determines which method exists. */
export interface Field {
  readonly value: JsonValue | undefined
  set(value: JsonValue): void
  increment(by: number): void
}

export function pathOf({ path }: Rule, captures: readonly string[]): string[] {
  return path.map((step) => (typeof step === 'string' ? step : step.fill(captures)))
}

export function fieldAt(root: unknown, rule: Rule, path: readonly string[]): Field {
  return rule.path.reduce((parent, step, i) => childOf(parent, step, path[i] as string), root) as Field
}

/** Yields the captures for each existing combination of the map keys in a path. */
export function* capturesIn(parent: unknown, [step, ...rest]: readonly Step[], known: string[]): Generator<string[]> {
  if (step === undefined) yield known
  else if (typeof step === 'string') yield* capturesIn(childOf(parent, step, step), rest, known)
  else {
    for (const key of (parent as OrMap).keys()) {
      const captures = step.match(key, known)
      if (captures) yield* capturesIn(childOf(parent, step, key), rest, captures)
    }
  }
}

function childOf(parent: unknown, step: Step, name: string): unknown {
  return typeof step === 'string' ? Reflect.get(parent as object, name) : (parent as OrMap).open(name)
}
