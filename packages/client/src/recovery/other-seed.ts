/**
 * Puts edits that were made on a seed into a document that the server has without that seed. The seed is left out: what
 * the edits have changed in it is changed in the server's content. Pages load this on demand.
 */
import type { Dot, FieldSpecs, SchemaDoc } from '@joinery/core'
import { RepeatedEdits } from '@joinery/core/repeat'
import type { ReplicaOptions } from '../context.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import type { RebuiltState, ReplicaState } from '../local/replica-state.ts'
import { effectOf, fieldsOf, replayOn } from './replay.ts'
import type { SettleTools } from './settle-tools.ts'

/** The author in ids of a seed's elements, and the end of the ids that all seeds generate. */
const SEED_ID = /joinery:seed|\.33vrtsl1mx/

/**
 * Sends the next migration that the document here began with and the server's lacks. Sent after the edits, it would
 * convert them again. Resolves to whether the server has to be asked again what it has.
 */
export async function migrateFirst<S extends FieldSpecs>(
  { id, context, types, migrations = [] }: ReplicaOptions<S>,
  here: SchemaDoc<S>,
  there: SchemaDoc<S>,
): Promise<boolean> {
  const last = (doc: SchemaDoc<S>): number => migrations.findLastIndex((each) => each.isDone(doc))
  const next = last(there) < last(here) && migrations[last(there) + 1]
  try {
    if (next) await context.migrate(id, next.change(there.snapshot(), types))
    return !!next
  } catch (error) {
    // The migrator meets any other failure again, and reports it.
    return (error as { readonly code?: string }).code === 'CLIENT_OFFLINE'
  }
}

/** @param base the document as the server has it. */
export function withoutSeed<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  base: readonly Uint8Array[],
  incarnation: string,
  tools: SettleTools,
): RebuiltState<S> {
  const { state } = copy
  const own = tools.forIncarnation(state.pending, incarnation)
  const stateOf = (pending: LocalChange[], actor = state.actor): RebuiltState<S> => {
    const doc = copy.load([...base, ...pending.map(({ bytes }) => bytes)], actor)
    return { doc, actor, base, pending, position: undefined }
  }
  const actor = copy.drawActor()
  const there = (): SchemaDoc<S> => copy.load(base, actor)
  const kept = independent(own, there, tools)
  if (kept) return stateOf(kept)

  // Tabs of different releases each bring a seed.
  const seeds = state.pending.filter((change) => SEED_ID.test(change.actor)).map(({ bytes }) => bytes)
  const seeded = copy.load(seeds, actor)
  const again = new RepeatedEdits(tools.finderOf(copy.seed)?.([seeded, state.doc, there()]))
  try {
    // The first run draws the ids of new elements, which the second stores in values.
    repeatAll(again, state, seeded, there(), tools)
    const rebuilt = stateOf(repeatAll(again, state, seeded, there(), tools), actor)
    const repeat = (changes: readonly Uint8Array[]): void => {
      const before = copy.load([state.doc.snapshot()], actor)
      for (const bytes of changes) {
        if (state.doc.apply(bytes).changed) state.pending.push(tools.localChange(bytes, 0, 'made'))
      }
      repeatAll(again, state, before, rebuilt.doc, tools)
    }
    if (again.isComplete) return { ...rebuilt, repeat }
  } catch (error) {
    if (!(error instanceof tools.CoreError)) throw error
  }
  // The server's content does not allow an edit, as at a limit. With the whole seed, nothing is lost.
  return stateOf(own)
}

/** The edits behind a seed as they are, with their ids. Undefined if one of them depends on the seed. */
function independent<S extends FieldSpecs>(
  own: readonly LocalChange[],
  there: () => SchemaDoc<S>,
  tools: SettleTools,
): LocalChange[] | undefined {
  const [seeded, bare] = [replayOn(there(), tools), replayOn(there(), tools)]
  const changes = own.map(({ bytes }) => bytes)
  const effects = changes.map(seeded.apply)
  const kept = tools.leaveOutChanges(changes, (i) => i === 0)
  const isIndependent = (bytes: Uint8Array, i: number): boolean =>
    !SEED_ID.test(bytes.reduce((text, byte) => text + String.fromCharCode(byte), '')) &&
    effectOf(bare.apply(bytes)) === effectOf(effects[i + 1])
  if (!kept.every(isIndependent)) return undefined
  return kept.map((bytes, i) => tools.localChange(bytes, (own[i + 1] as LocalChange).order, 'made'))
}

/** Repeats what a state has changed since `before`: one change for each root field, as permissions go by those. */
function repeatAll<S extends FieldSpecs>(
  again: RepeatedEdits,
  { doc: after, pending }: ReplicaState<S>,
  before: SchemaDoc<S>,
  doc: SchemaDoc<S>,
  tools: SettleTools,
): LocalChange[] {
  // What other people have written stays, as it does beside any concurrent edit.
  const sees = ({ actor }: Dot): boolean => actor === doc.actor.id || actor.startsWith('joinery:')
  const options = { timeMicros: (pending.at(-1) as LocalChange).timeMicros, observed: { sees } }
  return [...fieldsOf(pending, tools)].flatMap((name) => {
    const bytes = again.repeat(doc, { before, after, fields: [name] }, options)
    // Whoever waits for any of the edits waits for all these changes.
    return bytes ? tools.localChange(bytes, (pending[0] as LocalChange).order, 'made') : []
  })
}
