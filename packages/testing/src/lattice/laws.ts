/** The laws of a join semilattice, checked on the states and deltas of a random history. */
import { testActor } from '../actors.ts'
import { assert, assertBytes, refusal } from '../assert.ts'
import { type SeededRandom, seededRandom } from '../random.ts'
import type { LatticeRun } from './run.ts'
import type { AnySubject } from './subject.ts'

/** Joins states and deltas, in order, into an empty value and returns its encoding. */
export function joined(subject: AnySubject, parts: readonly Uint8Array[]): Uint8Array {
  const value = subject.create(testActor('observer', 7))
  for (const part of parts) value.join(part)
  return value.encode()
}

export function checkLaws(subject: AnySubject, run: LatticeRun, order: number): void {
  const { replicas, deltas, states } = run
  const join = (...parts: readonly Uint8Array[]): Uint8Array => joined(subject, parts)
  const [final, ...others] = replicas.map(({ value }) => value.encode()) as [Uint8Array, ...Uint8Array[]]
  for (const other of others) assertBytes(other, final, 'replicas with the same deltas encode differently')
  const bytes = deltas.map((delta) => delta.bytes)
  const random = seededRandom(order + 1)
  assertBytes(join(...random.shuffle(bytes)), final, 'the result depends on the order of the deltas')
  assertBytes(join(...random.shuffle(states)), final, 'the result depends on the order of the states')
  const parts = random.shuffle([...random.shuffle(states).slice(0, 2), ...random.shuffle(bytes).slice(0, 1)])
  checkAlgebra(subject, parts as [Uint8Array, Uint8Array, Uint8Array])
  for (const state of [states[0] as Uint8Array, final]) {
    const value = subject.decode(state, testActor('observer', 7))
    assertBytes(value.encode(), state, 'the state does not round-trip through decode and encode')
    assertBytes(join(state), state, 'a state changed when joined into an empty value')
    assertBytes(join(state, state), state, 'joining a state with itself changed it')
  }
}

/** Checks identity, idempotence, commutativity and associativity on three states or deltas, usually concurrent. */
function checkAlgebra(subject: AnySubject, [a, b, c]: readonly [Uint8Array, Uint8Array, Uint8Array]): void {
  const join = (...all: readonly Uint8Array[]): Uint8Array => joined(subject, all)
  const bottom = subject.create(testActor('nobody', 7)).encode()
  const alone = join(a)
  assertBytes(join(bottom, a), alone, 'the empty state is not a left identity of join')
  assertBytes(join(a, bottom), alone, 'the empty state is not a right identity of join')
  assertBytes(join(a, a), alone, 'joining the same input twice changed the result')
  const both = join(a, b)
  assertBytes(join(b, a), both, 'join is not commutative')
  assertBytes(join(a, b, a, b), both, 'join is not idempotent')
  const all = join(both, c)
  assertBytes(join(a, join(b, c)), all, 'join is not associative')
  assertBytes(join(c, join(b, a)), all, 'join is not associative and commutative')
}

/** Checks that a replica restarted without its state throws `CORE_ACTOR_REUSED` on receiving its earlier writes. */
export function checkRestart(subject: AnySubject, { replicas, ops }: LatticeRun, random: SeededRandom): number {
  if (!subject.model.identified) return 0
  const all = (replicas[0] as { value: { encode(): Uint8Array } }).value.encode()
  const active = replicas.filter(({ actor }) => ops.some((op) => op.actor === actor.id))
  for (const { actor } of random.shuffle(active).slice(0, 1)) {
    const reborn = subject.create(actor)
    const before = reborn.encode()
    const code = refusal(() => reborn.join(all))
    assert(code === 'CORE_ACTOR_REUSED', `expected CORE_ACTOR_REUSED from a replica that lost its state, got ${code}`)
    assertBytes(reborn.encode(), before, 'a rejected join modified the state')
  }
  return Math.min(1, active.length)
}
