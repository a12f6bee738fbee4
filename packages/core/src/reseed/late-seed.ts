/** Gives a seed to a document that was begun without one, for example by a back end. */
import { SEED_REPLICA } from '../causality/reserved-actors.ts'
import { Reader } from '../codec/reader.ts'
import { Writer } from '../codec/writer.ts'
import { type Change, openChange } from '../document/change.ts'
import { changeBy, contentActor } from '../document/content-actor.ts'
import { hasAuthor } from '../document/migration-marks.ts'
import type { MigrationPlan, Step } from '../document/migration-plan.ts'
import { Migrator } from '../document/migrator.ts'
import type { Seed } from '../document/seed.ts'
import * as limits from '../limits.ts'

/** The seed is stored even if no field is left of it, so that a field that is emptied later stays empty. */
export function lateSeed(seed: Pick<Seed, 'change'>): MigrationPlan {
  const step: Step = {
    isDone: (doc) => hasAuthor(doc, SEED_REPLICA),
    change(doc) {
      const isUnwritten = (name: string): boolean => doc.find([name])?.isBottom() ?? true
      const change = withFields(openChange(seed.change(doc.incarnation)), isUnwritten)
      return changeBy(contentActor(change), change, doc.incarnation)
    },
  }
  return { step, skip: step, retirements: () => [], start: (plans, host) => new Migrator(plans, host) }
}

/** Returns a change without the other root fields. It keeps their dots. */
function withFields(change: Change, isKept: (name: string) => boolean): Change {
  const { bytes, payloadAt } = change
  const reader = new Reader(bytes, payloadAt)
  const kept: Uint8Array[] = []
  for (let left = reader.varint(); left > 0; left -= 1) {
    const start = bytes.length - reader.remaining
    const name = reader.string(limits.keyBytesMax)
    reader.byte()
    reader.skip(reader.varint())
    if (isKept(name)) kept.push(bytes.subarray(start, bytes.length - reader.remaining))
  }
  const writer = new Writer(bytes.length)
  writer.append(bytes.subarray(0, payloadAt))
  writer.varint(kept.length)
  for (const field of kept) writer.append(field)
  return { ...change, bytes: writer.finish() }
}
