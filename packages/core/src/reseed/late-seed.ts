/** Gives a seed to a document that was begun without one, for example by a back end. */

import { SEED_REPLICA } from '../causality/reserved-actors.ts'
import { openChange } from '../document/change.ts'
import { changeBy, contentActor } from '../document/content-actor.ts'
import { leaveOutFields } from '../document/leave-out.ts'
import { hostOf } from '../document/migration-host.ts'
import { hasAuthor } from '../document/migration-marks.ts'
import type { MigrationPlan, Step, StepInput } from '../document/migration-plan.ts'
import { Migrator } from '../document/migrator.ts'
import type { Seed } from '../document/seed.ts'

/** The seed is stored even if no field is left of it, so that a field that is emptied later stays empty. */
export function lateSeed(seed: Pick<Seed, 'change'>): MigrationPlan {
  const step: Step = {
    isDone: (doc) => hasAuthor(doc, SEED_REPLICA),
    change: (doc) => seedFor(doc, seed.change(doc.incarnation)),
  }
  return {
    step,
    skip: step,
    retirements: () => [],
    start: (plans, client) => new Migrator(plans, hostOf(plans, client)),
  }
}

/** Returns the part of a seed whose root fields are empty in a document. It keeps the dots of the others. */
export function seedFor(doc: Pick<StepInput, 'find'>, seed: Uint8Array): Uint8Array {
  const change = openChange(seed)
  const part = { ...change, bytes: leaveOutFields(seed, (name) => doc.find([name])?.isBottom() === false) }
  return changeBy(contentActor(part), part, change.header.incarnation)
}
