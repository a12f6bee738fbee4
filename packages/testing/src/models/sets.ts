/** Reference models for sets. */
import { type GSet, gSet, type JsonValue, type OrSet, orSet, type TwoPhaseSet, twoPhaseSet } from '@joinery/core'
import { canonicalJson } from '@joinery/core/internal'
import * as fc from 'fast-check'
import { unlessRefused } from '../assert.ts'
import { seenByAny } from '../oracle/tagged.ts'
import { type Model, sortedSet } from './model.ts'

/** A small pool of elements, so that replicas conflict. Includes easily confused values such as 1 and '1'. */
const elements: fc.Arbitrary<JsonValue> = fc.constantFrom<JsonValue[]>(
  'a',
  'b',
  1,
  '1',
  { b: 1, a: [0] },
  [['a', 0]],
  null,
)

function unique(values: readonly JsonValue[]): JsonValue {
  return sortedSet([...new Map(values.map((value) => [canonicalJson(value), value])).values()])
}

const canonical = (json: JsonValue): JsonValue =>
  sortedSet((json as JsonValue[]).map((elem) => JSON.parse(canonicalJson(elem))))

const setModel = { canonical, empty: [], blank: [], identified: true }

export interface Add {
  readonly elem: JsonValue
}

export const gSetModel: Model<GSet, Add> = {
  ...setModel,
  name: 'gset',
  spec: gSet(),
  ops: fc.record({ elem: elements }),
  // Adding an existing element changes nothing, so there is nothing to replicate.
  perform: (set, op) => {
    if (set.has(op.elem)) return undefined
    set.add(op.elem)
    return op
  },
  evaluate: ({ ops }) => canonical(unique(ops.map(({ op }) => op.elem))),
  identified: false,
}

export interface AddRemove {
  readonly type: 'add' | 'remove'
  readonly elem: JsonValue
}

const addsAndRemoves = fc.record({ type: fc.constantFrom<AddRemove['type'][]>('add', 'add', 'remove'), elem: elements })

export const twoPhaseSetModel: Model<TwoPhaseSet, AddRemove> = {
  ...setModel,
  name: '2pset',
  spec: twoPhaseSet(),
  ops: addsAndRemoves,
  perform: (set, op) =>
    unlessRefused(['CORE_PRECONDITION_FAILED'], () => {
      if (op.type === 'remove') return set.remove(op.elem) ? op : undefined
      if (set.has(op.elem)) return undefined
      set.add(op.elem)
      return op
    }),
  evaluate: ({ ops }) => {
    const removed = new Set(ops.filter(({ op }) => op.type === 'remove').map(({ op }) => canonicalJson(op.elem)))
    return canonical(unique(ops.map(({ op }) => op.elem).filter((elem) => !removed.has(canonicalJson(elem)))))
  },
  identified: false,
}

/**
 * An element is in the set if it has an addition that no removal has seen. An addition also supersedes the earlier
 * additions that its author had seen. This matters only when deltas arrive out of order.
 */
export const orSetModel: Model<OrSet, AddRemove> = {
  ...setModel,
  name: 'orset',
  spec: orSet(),
  ops: addsAndRemoves,
  perform: (set, op) => {
    if (op.type === 'remove') return set.remove(op.elem) ? op : undefined
    set.add(op.elem)
    return op
  },
  evaluate: ({ ops, resets }) => {
    const live = ops.flatMap((tagged) => {
      const { op } = tagged
      if (op.type !== 'add') return []
      const later = ops.filter((other) => canonicalJson(other.op.elem) === canonicalJson(op.elem))
      return seenByAny(tagged, [...later, ...resets]) ? [] : [op.elem]
    })
    return canonical(unique(live))
  },
}
