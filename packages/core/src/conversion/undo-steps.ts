/** Removes the undo steps that would write a form that a migration has replaced. */
import type { MigrationPlan } from '../document/migration-plan.ts'
import type { Step } from '../document/undo-steps.ts'
import * as $ from '../kernel/members.ts'
import { closedLevel } from './closed-fields.ts'
import { levelOf } from './levels.ts'
import { isClosed } from './outdated.ts'
import type { Doc } from './trial.ts'

export function pruneUndo(plans: readonly MigrationPlan[], doc: Doc, earlier: number = Infinity): number {
  const applied = plans.findLastIndex(({ step }) => step.isDone(doc)) + 1
  const fields = new Map<MigrationPlan, readonly string[] | undefined>()
  function isReplaced(level: number, name: string, tag: unknown): boolean {
    // The marker also has the fields that a function uses only if there is content.
    const isMarked = (at: number): boolean => closedLevel(doc) > at && isClosed(doc, at, [name])
    return plans.some((plan, at) => {
      if (at < level || plan.convertible?.from.fields[name]?.tag !== tag) return false
      if (!fields.has(plan)) fields.set(plan, plan.fields?.())
      return fields.get(plan)?.includes(name) || isMarked(at)
    })
  }
  function isValid({ dots, effects }: Step): boolean {
    const level = Math.min(dots ? levelOf(dots[0]) : 0, earlier < applied ? earlier : Infinity)
    return !effects.some(({ address: [name, tag] }) => isReplaced(level, `${name}`, tag))
  }
  for (const stack of (doc[$.replica].site.steps?.() ?? []) as Step[][])
    stack.splice(0, Infinity, ...stack.filter(isValid))
  return applied
}
