/** Finds the fields that a rule names in a document with the schema of `schemaOf`. */
import type { JsonValue, OrMap } from '@joinery/core'
import type { Rule, Step } from '../map/rule.ts'

/** What the agent uses of registers, flags and counters. The rule's type determines which method exists. */
export interface Field {
  readonly value: JsonValue | undefined
  set(value: JsonValue): void
  increment(by: number): void
  decrement(by: number): void
}

export function pathOf({ path }: Rule, captures: readonly string[]): string[] {
  return path.map((step) => (typeof step === 'string' ? step : step.fill(captures)))
}

export function namesField({ path }: Rule, field: readonly string[]): boolean {
  const fits = (step: Step, name = ''): boolean => (typeof step === 'string' ? step === name : !!step.match(name))
  return path.length === field.length && path.every((step, i) => fits(step, field[i]))
}

export function fieldAt(root: unknown, rule: Rule, path: readonly string[]): Field {
  return rule.path.reduce((parent, step, i) => childOf(parent, step, path[i] as string), root) as Field
}

/** Yields the captures for each existing combination of a rule's map keys whose path starts with `within`. */
export function capturesIn(root: unknown, rule: Rule, id: string, within: readonly string[]): Iterable<string[]> {
  function* below(parent: unknown, depth: number, known: string[]): Generator<string[]> {
    const [step, wanted] = [rule.path[depth], within[depth]]
    if (step === undefined) yield known
    else if (typeof step !== 'string') {
      for (const key of keysOf(parent as OrMap, wanted)) {
        const captures = step.match(key, known)
        if (captures) yield* below(childOf(parent, step, key), depth + 1, captures)
      }
    } else if (step === (wanted ?? step)) yield* below(childOf(parent, step, step), depth + 1, known)
  }
  return below(root, 0, rule.document.match(id) ?? [])
}

function keysOf(map: OrMap, wanted: string | undefined): readonly string[] {
  if (wanted === undefined) return map.keys()
  return map.has(wanted) ? [wanted] : []
}

function childOf(parent: unknown, step: Step, name: string): unknown {
  return typeof step === 'string' ? Reflect.get(parent as object, name) : (parent as OrMap).open(name)
}
