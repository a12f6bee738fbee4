/** The properties that documents must satisfy at the end of a random history. */
import { type ActorId, Doc, encodeBundle, type Head, type JsonValue, readChange, replicaOf } from '@joinery/core'
import { type Branch, renameBranches } from '@joinery/core/branches'
import { testActor } from '../actors.ts'
import { assert, assertBytes, assertEqual, refusal } from '../assert.ts'
import type { SeededRandom } from '../random.ts'
import { type DocumentPlay, INCARNATION, type MadeChange } from './run.ts'

const lastOf = ({ header }: MadeChange): number => header.first + header.length - 1

/** Checks that replicas converge. Two receive all changes shuffled and with duplicates; the rest sync from a peer. */
export function checkConvergence(play: DocumentPlay, random: SeededRandom): void {
  const { replicas, changes } = play
  const [first, ...others] = random.shuffle(replicas.map(({ doc }) => doc)) as [Doc, Doc, ...Doc[]]
  for (const doc of [first, others[0] as Doc]) {
    for (const { bytes } of random.shuffle(random.some(changes, 2, 3))) doc.apply(bytes)
    supplyMissing(doc, changes)
    for (const { bytes } of random.shuffle([...changes, ...random.some(changes, 1, 4)])) doc.apply(bytes)
    assertEqual(doc.missing(), [], 'the document reports missing changes after all changes were applied')
  }
  for (const doc of others.slice(1)) play.sync(first, doc)
  const expected = fingerprint(first)
  for (const other of others) assertSame(other, expected, 'replicas that have received all changes')
  play.compare(first, 'with all changes')
  for (const replica of replicas) play.compareMirror(replica)
}

/** Applies the changes that a document reports as missing until none are left. */
function supplyMissing(doc: Doc, changes: readonly MadeChange[]): void {
  for (let round = 0; doc.missing().length > 0; round += 1) {
    assert(round <= changes.length, 'the document still reports missing changes after receiving them')
    for (const { actor, from, to } of doc.missing()) {
      const wanted = changes.filter((change) => {
        return change.header.actor === actor && change.header.first <= to && lastOf(change) >= from
      })
      assert(wanted.length > 0, `the document requests changes ${from}..${to} of ${actor}, which do not exist`)
      for (const { bytes } of wanted) doc.apply(bytes)
    }
  }
}

/** The properties that must be equal for documents with the same history. */
interface Fingerprint {
  readonly snapshot: Uint8Array
  readonly versionHash: string
  readonly value: JsonValue
  readonly heads: readonly Head[]
}

function fingerprint(doc: Doc): Fingerprint {
  return { snapshot: doc.snapshot(), versionHash: doc.versionHash(), value: doc.toJSON(), heads: doc.heads() }
}

function assertSame(doc: Doc, expected: Fingerprint, what: string): void {
  assertBytes(doc.snapshot(), expected.snapshot, `snapshots differ between ${what}`)
  assertEqual(doc.versionHash(), expected.versionHash, `version hashes differ between ${what}`)
  assertEqual(doc.toJSON(), expected.value, `values differ between ${what}`)
  assertEqual(doc.heads(), expected.heads, `heads differ between ${what}`)
}

/** Checks that a causally closed set of changes gives the same state regardless of order, duplicates and bundling. */
export function checkClosedSubset(play: DocumentPlay, random: SeededRandom): void {
  const subset = closureOf(play.changes, random.some(play.changes, 1, 3))
  const observer = (): Doc => play.open(testActor('observer', 7))
  const inOrder = observer()
  if (subset.length > 0) inOrder.apply(encodeBundle(subset.map(({ bytes }) => bytes)))
  play.compare(inOrder, 'with a closed subset of the changes')
  const shuffled = observer()
  for (const { bytes } of random.shuffle([...subset, ...random.some(subset, 1, 3)])) shuffled.apply(bytes)
  const expected = fingerprint(inOrder)
  assertSame(shuffled, expected, 'replicas that applied the same changes in different orders')
  if (subset.length === 0) return
  const loaded = Doc.load(inOrder.snapshot(), { schema: play.schema, actor: testActor('loader', 7) })
  assertSame(loaded, expected, 'a partly synced replica and its snapshot')
  const { doc } = play.replicas[0] as { readonly doc: Doc }
  const final = fingerprint(doc)
  for (const { bytes } of random.shuffle(play.changes)) loaded.apply(bytes)
  assertSame(loaded, final, 'a complete replica and one that caught up from an earlier snapshot')
  inOrder.apply(final.snapshot)
  assertSame(inOrder, final, 'a complete replica and one that merged its snapshot')
}

/** Returns the changes in `some` and all their causal predecessors, in creation order. */
function closureOf(changes: readonly MadeChange[], some: readonly MadeChange[]): MadeChange[] {
  const upTo = new Map<string, number>()
  const want = (actor: string, counter: number): void => {
    upTo.set(actor, Math.max(counter, upTo.get(actor) ?? 0))
  }
  for (const change of some) want(change.header.actor, lastOf(change))
  // One pass from newest to oldest suffices, because a change's dependencies are older than it.
  for (const { header } of [...changes].reverse()) {
    if (header.first > (upTo.get(header.actor) ?? 0)) continue
    for (const dep of header.deps) want(dep.actor, dep.counter)
  }
  return changes.filter(({ header }) => header.first <= (upTo.get(header.actor) ?? 0))
}

/** Checks that a restarted actor detects its state loss, and that rejected input leaves the document unchanged. */
export function checkRestart({ replicas, changes, schema }: DocumentPlay, random: SeededRandom): number {
  const final = replicas[0] as { readonly doc: Doc }
  const active = replicas.filter(({ actor }) => changes.some(({ header }) => header.actor === actor.id))
  for (const { actor } of random.shuffle(active).slice(0, 1)) {
    const reborn = new Doc({ schema, actor, incarnation: INCARNATION })
    const before = reborn.snapshot()
    const all = encodeBundle(changes.map(({ bytes }) => bytes))
    for (const bytes of [all, final.doc.snapshot()]) {
      const code = refusal(() => reborn.apply(bytes))
      assert(
        code === 'CORE_ACTOR_REUSED' || code === 'CORE_ACTOR_FORKED',
        `expected an error from a replica that lost its state, got ${code}`,
      )
      assertBytes(reborn.snapshot(), before, 'a rejected change modified the document')
    }
  }
  return Math.min(1, active.length)
}

/**
 * Checks that an actor's changes from some point on can be reassigned to another actor (the heir) without altering the
 * value, and that this renaming commutes with merging.
 */
export function checkBranches({ replicas, changes, schema }: DocumentPlay, random: SeededRandom): void {
  // Pick the actor with the largest epoch: epochs break timestamp ties, so renaming must not change their order.
  const epochOf = (actor: ActorId): string => actor.slice(replicaOf(actor).length)
  const isLast = ({ header }: MadeChange): boolean =>
    replicas.every(({ actor: { id } }) => epochOf(id) <= epochOf(header.actor))
  const [first] = random.shuffle(changes.filter(isLast))
  if (first === undefined) return
  const branch = branchFrom(first, changes)
  const load = (snapshot: Uint8Array): Doc => Doc.load(snapshot, { schema, actor: testActor('loader', 7) })
  const rename = (doc: Doc): Doc => load(renameBranches(doc.snapshot(), [branch]))
  const [one, other] = [0, 1].map(() => {
    const bundle = encodeBundle(closureOf(changes, [first, ...random.some(changes, 1, 3)]).map(({ bytes }) => bytes))
    return Doc.load(bundle, { schema, actor: testActor('loader', 7) })
  }) as [Doc, Doc]
  const renamed = rename(one)
  assertEqual(renamed.toJSON(), one.toJSON(), 'the document value changed when a branch was renamed')
  assertEqual(renamed.known(branch.actor), branch.after, 'wrong counter for the old actor after renaming')
  assertEqual(renamed.known(branch.heir), one.known(branch.actor), 'wrong counter for the new actor after renaming')
  renamed.apply(rename(other).snapshot())
  one.apply(other.snapshot())
  assertSame(renamed, fingerprint(rename(one)), 'branches renamed before and after joining')
}

/** Describes the branch that starts at a change, with a new actor to inherit it. */
function branchFrom({ header: { actor, first } }: MadeChange, changes: readonly MadeChange[]): Branch {
  const before = changes.findLast(({ header }) => header.actor === actor && header.first < first)
  const heir = `${replicaOf(actor)}~zzzzzzzzzzzzzzzz` as ActorId
  if (before === undefined) return { actor, after: 0, check: 0, heir }
  return { actor, after: lastOf(before), check: readChange(before.bytes).check, heir }
}
