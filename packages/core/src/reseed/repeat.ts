/** Pairs a seed with the stored content, and repeats the edits that were made on it. */
import type { ActorId } from '../causality/actor.ts'
import { isReservedActor, isSeedActor, SEED_REPLICA } from '../causality/reserved-actors.ts'
import { offsetsOf } from '../codec/replace-bytes.ts'
import { ANY_LEVEL, atLevel, levelOf, schemaLevel } from '../conversion/levels.ts'
import { isOutdated } from '../conversion/outdated.ts'
import type { Doc } from '../conversion/trial.ts'
import type { BareDoc } from '../document/bare-doc.ts'
import { type Change, openChange } from '../document/change.ts'
import { hasAuthor } from '../document/migration-marks.ts'
import { planOf, type Upgraded } from '../document/migration-plan.ts'
import type { Reseeded, Reseeding } from '../document/reseeder.ts'
import type { FieldSpecs, Schema } from '../document/schema.ts'
import type { Anchoring } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Target } from '../kernel/repetition.ts'
import { anchoringIn } from '../kernel/spec.ts'
import * as tags from '../kernel/tags.ts'
import { concurrentTools } from '../repeat/concurrent.ts'
import { RepeatedEdits } from '../repeat/edits.ts'
import { RepeatedSeries } from '../repeat/series.ts'
import type { Tree } from '../types/tree.ts'
import { Grafting, isEdited, type Versions } from './grafting.ts'
import { seedFor } from './late-seed.ts'
import { ID_MARKS, SeedNames } from './names.ts'
import { compareLists, compareMaps, compareTrees, isComposite } from './records.ts'
import { rewind } from './rewind.ts'
import { compareRichTexts, isRichText } from './rich-text.ts'
import { addSeed } from './separate-seed.ts'
import { TextComparison } from './text.ts'

/** @param after what to do after the shared edits: end the change, or `pass` over them because they are stored. */
export function repeatHistory<S extends FieldSpecs>(
  reseeding: Reseeding<S>,
  author: ActorId,
  after?: 'flush' | 'pass',
): Reseeded {
  const { history, schema, base, migrating, shared = 0 } = reseeding
  const stored = reseeding.load(base)
  const [seed, ...originals] = history as [Uint8Array, ...Uint8Array[]]
  const opened = originals.map((bytes) => openChange(bytes))
  const { actor } = openChange(seed).header
  // Tabs of two releases may have put two seeds into the local document already.
  if (opened.some(({ actors }) => actors.some((each) => isSeedActor(each) && each !== actor))) return addSeed(reseeding)
  const plans = schema.migrations?.map(planOf) ?? []
  // A tab of a later release may have made the edits.
  const isNewer = ({ header }: Change) => levelOf(header.actor) > plans.length && levelOf(header.actor) !== ANY_LEVEL
  const isAhead = opened.some((edit) => isNewer(edit) || isOutdated(stored as Doc, edit, plans.length))
  const upgraded =
    migrating &&
    (isAhead ? 'waits' : migrating.types && plans[0]?.upgradeSeeded?.(plans, migrating.types, history, stored as Doc))
  // Conversions cannot be divided among the edits.
  if (upgraded === 'waits' || (upgraded && after)) return { changes: [], usesSeed: true, waits: true }
  const own = (upgraded ?? { beginning: [seed], edits: originals, load: reseeding.load }) as Own<S>
  const { beginning, edits, load } = own
  // Edits keep their level unless they have been converted.
  const levels = upgraded ? [] : new Set(opened.map(({ header }) => levelOf(header.actor)))
  const level = Math.min(schemaLevel(schema), ...levels)
  const target = reseeding.load(base, atLevel(author, level))
  const late = upgraded || hasAuthor(target, SEED_REPLICA) ? undefined : seedFor(target, seed)
  if (late && openChange(late).header.actor === actor) return { changes: history, usesSeed: true }
  if (late) target.apply(late)
  const final = load([...beginning, ...edits])
  const { again, grafted, isUnrelated }: Paired =
    target.known(actor) > 0
      ? { again: new RepeatedEdits({ anchoring: anchoringIn(schema) }) }
      : pair(schema, own, final, target)
  // An unrelated seed doubles nothing, and unlike a graft, it is added only once if several devices bring it.
  if (grafted && isUnrelated && !upgraded) return addSeed(reseeding)
  const series = new RepeatedSeries<S, { bytes: Uint8Array; index: number }>({
    load: () => load(beginning),
    tools: concurrentTools(final, isReservedActor),
    again,
    target,
  })
  for (const [i, bytes] of edits.entries()) {
    if (after && i + 1 === shared) series.flush()
    if (after === 'pass' && i + 1 < shared) series.pass(bytes)
    // Conversions count as part of the last edit.
    else series.repeat({ bytes, index: Math.min(i + 1, originals.length) })
  }
  series.flush()
  const storesIds = opened.some(({ bytes, payloadAt }) =>
    ID_MARKS.some((mark) => !offsetsOf(bytes, mark, payloadAt).next().done),
  )
  const made = [...[late, grafted].flatMap((bytes) => (bytes ? { bytes, edit: { index: 0 } } : [])), ...series.changes]
  return {
    changes: made.map(({ bytes }) => bytes),
    sources: made.map(({ edit }) => edit.index),
    // Partial edits lose nothing: they concern records that their author deleted later, or moves that make a cycle.
    failed: series.incomplete.filter(({ outcome }) => outcome === 'failed').map(({ edit }) => edit.index),
    unconverted: upgraded?.unconverted,
    isRepeated: true,
    usesSeed: storesIds || !!grafted || !!late || !!upgraded,
  }
}

/** The device's document. */
interface Own<S extends FieldSpecs> extends Pick<Upgraded, 'beginning' | 'edits'>, Pick<Reseeding<S>, 'load'> {}

interface Paired {
  readonly again: RepeatedEdits
  /** The change that added the missing parts of the seed. */
  readonly grafted?: Uint8Array | undefined
  readonly isUnrelated?: boolean
}

/** Prepares a document that lacks the seed for the edits that were made on it. */
function pair<S extends FieldSpecs>(
  schema: Schema<S>,
  { beginning, edits: [firstEdit], load }: Own<S>,
  final: BareDoc<S>,
  target: BareDoc<S>,
): Paired {
  const actors = [final, target].flatMap((doc) => [...doc.version().entries()].map(([actor]) => actor))
  const names = new SeedNames(openChange(beginning[0] as Uint8Array).header.actor, target.actor.id, actors)
  const again = new RepeatedEdits({
    anchoring: renamingAnchors(anchoringIn(schema)),
    rename: (text) => names.rename(text),
  })
  const docs = [load(beginning), final, target]
  const [own, edited, stored] = docs.map((doc) => doc.find([])) as [Target, Target, Target]
  const root = { own, edited, stored }
  // The edits keep their times, and must win over the seeded values that come with them.
  const timeMicros = Math.max(1, firstEdit ? openChange(firstEdit).header.timeMicros - 1 : 0)
  const grafting = new Grafting(names, again, root)
  const grafted = target.change(() => graft(root, grafting), { timeMicros })
  return { again, grafted, isUnrelated: grafting.isUnrelated }
}

const renamingAnchors = (hooks: Anchoring | undefined): Anchoring | undefined =>
  hooks && { ...hooks, transfer: (entry, value) => hooks.transfer({ ...entry, isRenamed: true }, value) }

/** Pairs the seed's content with the stored content, and adds the missing parts that the edits need. */
function graft(root: Versions, grafting: Grafting): void {
  const { queue } = grafting
  compareFields(root, grafting)
  while (queue.length > 0) {
    // Maps come last, because their keys may be ids of records.
    const isMap = ({ own }: Versions): number => Number(own[$.tag] === tags.ormap)
    for (const versions of queue.splice(0).sort((a, b) => isMap(a) - isMap(b))) compare(versions, grafting)
    if (queue.length === 0) grafting.writeNeeded()
  }
}

function compare(versions: Versions, grafting: Grafting): void {
  const { own, edited, stored } = versions
  const tag = own[$.tag]
  if (!isComposite(own)) return
  grafting.isUnrelated &&= (tag === tags.rga || tag === tags.tree) && !stored.isBottom()
  if (tag === tags.ormap) compareMaps(versions, grafting)
  else if (tag === tags.struct && !isRichText(own)) compareFields(versions, grafting)
  else if (stored.isBottom() && isEdited(own, edited)) {
    grafting.offer({ isEdited: true, content: own, write: () => grafting.again.repeatIn(undefined, own, stored) })
  } else if (tag === tags.struct) compareRichTexts(versions, grafting)
  else if (tag === tags.rga) compareLists(versions, grafting)
  else if (tag === tags.tree) compareTrees(versions as unknown as Versions<Tree>, grafting)
  else {
    rewind(own, stored)
    new TextComparison(versions, grafting)
  }
}

function compareFields({ own, edited, stored }: Versions, { queue }: Grafting): void {
  // In a graph, `nodes` must be paired before `edges`, whose keys name them.
  for (const name of Object.keys(own.toJSON() as object)
    .sort()
    .reverse()) {
    const field = own[$.find](name)
    const other = field && stored[$.childAt](name, field[$.tag])
    if (other) queue.push({ own: field, edited: edited?.[$.childAt](name, field[$.tag]), stored: other })
  }
}
