/** Prepares edits for a device's stored document, which another tab may have begun with another seed. */
import { type ActorId, replicaOf } from '../causality/actor.ts'
import { checksum32 } from '../codec/checksum.ts'
import type { Unconverted } from '../conversion/convert.ts'
import { historyParts } from '../document/bare-doc.ts'
import { unbundled } from '../document/bundle.ts'
import { type Change, openChange } from '../document/change.ts'
import type { Joined, Joining, OrderedEdit, Reseeded } from '../document/reseeder.ts'
import { rewriteChange } from '../document/restamp.ts'
import type { FieldSpecs } from '../document/schema.ts'
import { isSnapshot } from '../document/snapshot.ts'
import { CoreError } from '../errors.ts'
import { seededHistories } from './histories.ts'
import { hasSameMark, repeaterOf } from './repeating-actor.ts'
import { reseed, resume } from './reseed.ts'

type Opened = Change & Pick<OrderedEdit, 'order'>
type Outcome = Omit<Reseeded, 'usesSeed'>

const open = ({ bytes, order }: OrderedEdit): Opened => ({ ...openChange(bytes), order })
const authorOf = ({ header }: Change): ActorId => header.actor
const nameOf = ({ header }: Change): string => `${header.first}@${header.actor}`

/**
 * An empty document gets the first seed. Edits on any other are repeated. Those that cannot be are returned without
 * their seed, so that they do not apply.
 */
export function joinSeeds<S extends FieldSpecs>(joining: Joining<S>): Joined {
  const { stored, seed, removed } = joining
  const isStored = (change: Change): boolean => stored.known(authorOf(change)) >= change.header.first
  const edits = withoutRepeated(joining)
  if (edits.length === 0) return { edits, unconverted: [] }
  const isMoved = (change: Change) => isStored(change) || change.header.first <= (removed[authorOf(change)] ?? 0)
  const earlier = joining.earlier.map(open).filter(isMoved)
  const moved = new Set(earlier.map(nameOf))
  // The tabs that have one seed keep it under one name until it is written, so it may be gone while edits need it.
  const all = [...earlier, ...edits, open({ bytes: seed.change(stored.incarnation), order: 0 })]
  const base = stored.version().size > 0 ? [...historyParts(stored)] : []
  const [added, unconverted]: [OrderedEdit[], Unconverted[]] = [[], []]
  const replaced = new Set<string>()
  for (const own of seededHistories(all).filter(([beginning]) => !isStored(beginning))) {
    const shared = 1 + own.slice(1).filter((change) => moved.has(nameOf(change))).length
    const isNeeded = edits.some(({ header }) => header.deps.some(({ actor }) => actor === authorOf(own[0])))
    // A seed that was added to stored content has no history of its own.
    if (own.length > 1 || !isNeeded) replaced.add(nameOf(own[0]))
    const next = own[shared]
    const outcome = next && !isStored(next) && onBase(joining, { base, own, shared })
    if (!outcome) continue
    const { changes, sources, failed = [] } = outcome
    for (const [i, change] of own.entries()) if (!failed.includes(i)) replaced.add(nameOf(change))
    // The seed, or what is added of it, goes with the first edit.
    const orderOf = (i: number): number => (own[Math.max(1, sources?.[i] ?? i)] as Opened).order
    added.push(...changes.map((bytes, i) => ({ bytes, order: orderOf(i) })))
    unconverted.push(...(outcome.unconverted ?? []))
    base.push(...changes)
  }
  return { edits: [...added, ...edits.filter((change) => !replaced.has(nameOf(change)))], unconverted }
}

/** Edits that a closed tab has left behind can come twice: after a power cut, or because two tabs have taken them. */
function withoutRepeated<S extends FieldSpecs>({ edits, stored, removed, node }: Joining<S>): Opened[] {
  if (edits.length === 0) return []
  const opened = edits.map(open)
  const known = new Set([...(Object.keys(removed) as ActorId[]), ...new Map(stored.version().entries()).keys()])
  const authors = new Set(opened.map(authorOf))
  const unknown = authors.difference(known)
  // Such an actor repeats edits that the document has got in another form meanwhile.
  const superseded = new Set(
    unknown
      .values()
      .filter((actor) => known.values().some((each) => replicaOf(each) === node && hasSameMark(actor, each))),
  )
  for (const part of unknown.size > 0 ? historyParts(stored).flatMap(unbundled) : []) {
    const change = isSnapshot(part) ? undefined : openChange(part)
    const repeater = change?.header.first === 1 && repeaterOf(unknown, node, change)
    if (repeater) superseded.add(repeater)
  }
  const actors = known.union(authors).difference(superseded)
  const repeated = new Set<ActorId>()
  return opened.filter((edit) => {
    const { actor, first } = edit.header
    if (repeaterOf(actors, node, edit)) repeated.add(actor)
    // The record knows how far another tab has got.
    return !superseded.has(actor) && (!repeated.has(actor) || first > (removed[actor] ?? Infinity))
  })
}

/** Returns undefined if that takes a migration or another release. */
function onBase<S extends FieldSpecs>(
  joining: Joining<S>,
  { base, own, shared }: { readonly base: Uint8Array[]; readonly own: readonly Change[]; readonly shared: number },
): Outcome | undefined {
  const history = inIncarnation(own, joining.stored.incarnation)
  if (base.length === 0) return shared > 1 ? undefined : { changes: history }
  try {
    const reseeded = (shared > 1 ? resume : reseed)({ ...joining, history, base, shared })
    return reseeded?.waits ? undefined : reseeded
  } catch (error) {
    // The edits are then listed as refused.
    if (error instanceof CoreError) return undefined
    throw error
  }
}

function inIncarnation(history: readonly Change[], incarnation: string): Uint8Array[] {
  const checks = new Map<ActorId, number>()
  return history.map((change) => {
    const bytes = rewriteChange(change, { incarnation }, checks.get(authorOf(change)))
    checks.set(authorOf(change), checksum32(bytes))
    return bytes
  })
}
