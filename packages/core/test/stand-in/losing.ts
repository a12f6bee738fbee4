import type { FieldSpecs } from '../../src/document/schema.ts'
import { type Doc, openChange, readBundle, replicaOf, type VersionVector } from '../../src/index.ts'
import { standIns } from '../../src/stand-in/stand-ins.ts'
import { testActor } from '../fuzz/actors.ts'

/** Returns what a device sends of its changes since `version`, if it loses all those of other actors. */
export function withoutOthers<S extends FieldSpecs>(doc: Doc<S>, version: VersionVector) {
  const unsaved = readBundle(doc.changesSince(version) as Uint8Array).map((bytes) => ({
    bytes,
    isLost: openChange(bytes).header.actor !== doc.actor.id,
  }))
  const made = standIns(doc, unsaved, testActor(`for ${replicaOf(doc.actor.id)}`).id)
  return {
    made: made.flat(),
    sent: unsaved.flatMap(({ bytes, isLost }, i) => [...(made[i] ?? []), ...(isLost ? [] : [bytes])]),
    lost: unsaved.filter(({ isLost }) => isLost).map(({ bytes }) => bytes),
  }
}
