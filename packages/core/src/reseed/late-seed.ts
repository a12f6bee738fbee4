/** Gives a seed to a document that was begun without one, for example by a back end. */
import { SEED_REPLICA } from '../causality/reserved-actors.ts'
import { Reader } from '../codec/reader.ts'
import { Writer } from '../codec/writer.ts'
import { openChange } from '../document/change.ts'
import { readFieldNames } from '../document/change-fields.ts'
import { changeBy, contentActor } from '../document/content-actor.ts'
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
  return { step, skip: step, retirements: () => [], start: (plans, host) => new Migrator(plans, host) }
}

/** Returns the part of a seed whose root fields are empty in a document. It keeps the dots of the others. */
export function seedFor(doc: Pick<StepInput, 'find'>, seed: Uint8Array): Uint8Array {
  const change = openChange(seed)
  const { bytes, payloadAt } = change
  const kept: Uint8Array[] = []
  readFieldNames(new Reader(bytes, payloadAt), ({ name }, from, to) => {
    if (doc.find([name])?.isBottom() ?? true) kept.push(bytes.subarray(from, to))
  })
  const writer = new Writer(bytes.length)
  writer.append(bytes.subarray(0, payloadAt))
  writer.varint(kept.length)
  for (const field of kept) writer.append(field)
  const part = { ...change, bytes: writer.finish() }
  return changeBy(contentActor(part), part, change.header.incarnation)
}
