/** Reference models for registers and flags. */
import {
  type DisableWinsFlag,
  dwFlag,
  type EnableWinsFlag,
  ewFlag,
  type JsonValue,
  type LwwRegister,
  lww,
  type MvRegister,
  mvRegister,
} from '@joinery/core'
import * as fc from 'fast-check'
import { compareTimed, type Stamped, seenByAny, type Tagged, type Timed, type View } from '../oracle/tagged.ts'
import { type Model, same } from './model.ts'

export interface Write {
  readonly value: JsonValue
  /** An explicit time and replica, drawn from a small set to provoke ties. */
  readonly at?: number
  readonly by?: string
  /**
   * The timestamp assigned when `at` is absent. If a root register's previous timestamp is ahead of the local clock,
   * the write is timestamped just after it.
   */
  readonly got?: number
}

const values: fc.Arbitrary<JsonValue> = fc.oneof(fc.nat(99), fc.constantFrom('x', '', null, true, 0.5))

const stamps = fc.constantFrom<{ at?: number; by?: string }[]>(
  {},
  {},
  {},
  {},
  { at: 999_000 },
  { at: 1_000_002 },
  { at: 1_000_002, by: 'zoe' },
  { at: 1_000_002, by: 'amy' },
  { at: 999_000, by: 'node' },
)

const writes: fc.Arbitrary<Write> = fc.tuple(values, stamps).map(([value, stamp]) => ({ value, ...stamp }))

export function stampOf({ at, by }: Write): { timeMicros?: number; replica?: string } | undefined {
  if (at === undefined) return undefined
  return by === undefined ? { timeMicros: at } : { timeMicros: at, replica: by }
}

export function timed(tagged: Tagged<Write>): Timed & { readonly op: Write } {
  return { ...tagged, at: tagged.op.at, by: tagged.op.by }
}

/**
 * Returns the live writes under a removable key, newest first. A write is dead once it has been seen by a removal, a
 * newer write, or a write without an explicit time.
 */
export function liveWrites<W extends Timed>(writes: readonly W[], resets: readonly Stamped[]): W[] {
  const later = (write: W): W[] => writes.filter((other) => other.at === undefined || compareTimed(other, write) > 0)
  const live = writes.filter((write) => !seenByAny(write, resets) && !seenByAny(write, later(write)))
  return live.sort((a, b) => compareTimed(b, a))
}

/** The winning write; undefined when there is none. */
export function winner({ ops, resets, removable }: View<Write>): Tagged<Write> | undefined {
  if (removable) return liveWrites(ops.map(timed), resets)[0]
  return ops
    .map((tagged) => ({ ...timed(tagged), at: tagged.op.at ?? tagged.op.got }))
    .sort(compareTimed)
    .at(-1)
}

export const lwwModel: Model<LwwRegister, Write> = {
  name: 'lww',
  spec: lww(),
  ops: writes,
  perform: (register, op) => {
    register.set(op.value, stampOf(op))
    return op.at === undefined ? { ...op, got: register.timeMicros } : op
  },
  evaluate: (view) => winner(view)?.op.value ?? null,
  canonical: same,
  empty: null,
  blank: null,
  identified: true,
}

/** Returns the writes that no other write or removal has seen, regardless of timestamps. Newest first. */
export function unseenWrites<W extends Timed>(writes: readonly W[], resets: readonly Stamped[]): W[] {
  return writes.filter((write) => !seenByAny(write, [...writes, ...resets])).sort((a, b) => compareTimed(b, a))
}

export const mvRegisterModel: Model<MvRegister, Write> = {
  ...lwwModel,
  name: 'mvreg',
  spec: mvRegister(),
  perform: (register, op) => {
    register.set(op.value, stampOf(op))
    return op
  },
  evaluate: ({ ops, resets }) => unseenWrites(ops.map(timed), resets).map(({ op }) => op.value),
  empty: [],
  blank: [],
}

export interface Switch {
  readonly on: boolean
}

function performSwitch(flag: EnableWinsFlag | DisableWinsFlag, op: Switch): Switch {
  if (op.on) flag.enable()
  else flag.disable()
  return op
}

export const ewFlagModel: Model<EnableWinsFlag, Switch> = {
  ...lwwModel,
  name: 'ewflag',
  spec: ewFlag(),
  ops: fc.record({ on: fc.boolean() }),
  perform: performSwitch,
  evaluate: ({ ops, resets }) => unseenWrites(ops, resets).some(({ op }) => op.on),
  empty: false,
  blank: false,
}

export const dwFlagModel: Model<DisableWinsFlag, Switch> = {
  ...ewFlagModel,
  name: 'dwflag',
  spec: dwFlag(),
  perform: performSwitch,
  evaluate: (view) => {
    const live = unseenWrites(view.ops, view.resets)
    return live.length > 0 && live.every(({ op }) => op.on)
  },
}
