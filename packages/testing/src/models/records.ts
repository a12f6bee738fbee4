/** Reference models for structs and maps. */
import { type FieldSpecs, type Fields, type JsonValue, type OrMap, orMap, struct, tags } from '@joinery/core'
import { hidesRemoved, type JsonObject, keepsRemoved } from '@joinery/core/internal'
import * as fc from 'fast-check'
import {
  compareExistence,
  narrow,
  type Stamped,
  type Tagged,
  type Timed,
  Undetermined,
  type View,
} from '../oracle/tagged.ts'
import type { AnyModel, Model } from './model.ts'
import { liveWrites, lwwModel, stampOf, timed, unseenWrites, type Write } from './registers.ts'

export interface FieldOp {
  readonly field: string
  readonly op: unknown
}

function inField(view: View<FieldOp>, name: string): View<unknown> {
  const ops = view.ops.filter(({ op }) => op.field === name)
  return { ...view, ops: ops.map((tagged) => narrow(tagged, tagged.op.op)) }
}

/** Builds a struct model. Empty fields are omitted from both the expected and the actual value. */
export function structOf(fields: Readonly<Record<string, AnyModel>>): Model<Fields<FieldSpecs>, FieldOp> {
  const models = Object.entries(fields)
  const shown = (value: (name: string, model: AnyModel) => JsonValue): JsonValue =>
    Object.fromEntries(
      models
        .map(([name, model]): [string, JsonValue] => [name, value(name, model)])
        .filter(([name, json]) => JSON.stringify(json) !== JSON.stringify(fields[name]?.empty)),
    )
  return {
    name: `struct(${models.map(([, { name }]) => name)})`,
    spec: struct(Object.fromEntries(models.map(([name, { spec }]) => [name, spec]))),
    ops: fc.oneof(...models.map(([field, { ops }]) => fc.record({ field: fc.constant(field), op: ops }))),
    perform: (handle, { field, op }) => {
      const done: unknown = fields[field]?.perform(handle[field], op)
      return done === undefined ? undefined : { field, op: done }
    },
    evaluate: (view) => shown((name, model) => model.evaluate(inField(view, name))),
    canonical: (json) =>
      shown((name, model) => {
        const value = (json as JsonObject)[name]
        return value === undefined ? model.empty : model.canonical(value)
      }),
    empty: {},
    blank: {},
    identified: true,
  }
}

export type MapOp =
  /** `purges` is set if opening the key dropped a removed value. `op` is undefined if that was all. */
  | { readonly type: 'at'; readonly key: string; readonly kind: number; readonly op: unknown; readonly purges?: true }
  /** `drops` is set in a stand-alone map, which does not keep removed values. */
  | { readonly type: 'remove'; readonly key: string; readonly drops?: true }

const keys = fc.constantFrom('a', 'b', '')

const REGISTERS: readonly number[] = [tags.lww, tags.mvreg, tags.ewflag, tags.dwflag]

const areConcurrent = (a: Stamped, b: Stamped): boolean => a.id !== b.id && !a.seen.has(b.id) && !b.seen.has(a.id)

/** The expected value of one type under a key. */
interface Slot {
  readonly model: AnyModel
  /** The latest update to the key that no removal has cancelled. */
  readonly existence: Timed
  readonly value: JsonValue
}

/** Returns a key's newest update, ignoring those superseded by another update or a removal. */
function existenceOf(model: AnyModel, ops: readonly Tagged<unknown>[], resets: readonly Stamped[]): Timed | undefined {
  if (model.name === 'lww') return liveWrites((ops as Tagged<Write>[]).map(timed), resets)[0]
  return unseenWrites(ops, resets)[0]
}

function slotsAt(view: View<MapOp>, models: readonly AnyModel[], key: string): Slot[] {
  const removals = view.ops.filter(({ op }) => op.type === 'remove' && op.key === key)
  const resets = [...view.resets, ...removals]
  const drops = removals.filter(({ op }) => 'drops' in op)
  return models.flatMap((model, kind) => {
    const updates = view.ops.flatMap((tagged) => {
      const { op } = tagged
      return op.type === 'at' && op.key === key && op.kind === kind ? [narrow(tagged, op)] : []
    })
    const purges = updates.filter(({ op }) => op.purges)
    // Creation times decide what a purge leaves of an update that it had not seen.
    if (purges.some((purge) => updates.some((update) => areConcurrent(purge, update)))) throw new Undetermined()
    const ops = updates.flatMap((tagged) => (tagged.op.op === undefined ? [] : narrow(tagged, tagged.op.op)))
    const existence = existenceOf(model, ops, resets)
    if (existence === undefined) return []
    // A removal only hides a container, whose content stays until it is purged. A register loses its writes at once.
    const dropping = REGISTERS.includes(model.spec.tag) ? resets : [...view.resets, ...purges, ...drops]
    return [{ model, existence, value: model.evaluate({ ops, resets: dropping, removable: true }) }]
  })
}

/** Picks which type is visible under a key: the one updated last. Within one change, the smaller type tag wins. */
function shownSlot(slots: readonly Slot[]): Slot | undefined {
  return [...slots].sort((a, b) => compareExistence(b.existence, a.existence) || a.model.spec.tag - b.model.spec.tag)[0]
}

function mapModel(
  models: readonly AnyModel[],
  perform: (map: OrMap<unknown>, op: MapOp & { readonly type: 'at' }) => unknown,
): Model<OrMap<unknown>, MapOp> {
  return {
    name: `ormap(${models.map(({ name }) => name)})`,
    spec: models.length === 1 ? orMap((models[0] as AnyModel).spec) : orMap(),
    ops: fc.oneof(
      ...models.map((model, kind) => ({
        weight: 4,
        arbitrary: fc.record({ type: fc.constant('at' as const), key: keys, kind: fc.constant(kind), op: model.ops }),
      })),
      { weight: 2 * models.length, arbitrary: fc.record({ type: fc.constant('remove' as const), key: keys }) },
    ),
    perform: (map, op) => {
      if (op.type === 'remove')
        return map.remove(op.key) ? { ...op, ...(!hidesRemoved(map) && { drops: true }) } : undefined
      const purges = hidesRemoved(map) && keepsRemoved(map, op.key, (models[op.kind] as AnyModel).spec.tag)
      const done = perform(map, op)
      if (purges) return { ...op, op: done, purges }
      return done === undefined ? undefined : { ...op, op: done }
    },
    evaluate: (view) => {
      const known = [...new Set(view.ops.map(({ op }) => op.key))].sort()
      const entries = known.flatMap((key): [string, JsonValue][] => {
        const slot = shownSlot(slotsAt(view, models, key))
        return slot === undefined ? [] : [[key, tell(models, slot.model, slot.value)]]
      })
      return Object.fromEntries(entries)
    },
    // With several types, `shape` has to infer the visible type from the value.
    canonical: (json) =>
      Object.fromEntries(
        Object.entries(json as JsonObject)
          .sort(([a], [b]) => (a < b ? -1 : 1))
          .map(([key, value]) => [key, shape(models, value)]),
      ),
    empty: {},
    blank: {},
    identified: true,
  }
}

function tell(models: readonly AnyModel[], model: AnyModel, value: JsonValue): JsonValue {
  return models.length === 1 ? value : model.canonical(value)
}

/** Normalises a value. With several models, uses the one whose blank value has the same JSON kind. */
function shape(models: readonly AnyModel[], value: JsonValue): JsonValue {
  if (models.length === 1) return (models[0] as AnyModel).canonical(value)
  return models.find(({ blank }) => kindOf(blank) === kindOf(value))?.canonical(value) ?? value
}

function kindOf(value: JsonValue): string {
  return Array.isArray(value) ? 'array' : typeof value
}

/** Builds a model of a map with one or more value types. */
export function mapOf(...models: readonly AnyModel[]): Model<OrMap<unknown>, MapOp> {
  return mapModel(models, (map, { key, kind, op }) => {
    const model = models[kind] as AnyModel
    return model.perform(map.open(key, model.spec), op)
  })
}

/** The model of a map of plain values, written with `setLww`. */
export const lwwMapModel: Model<OrMap<unknown>, MapOp> = {
  ...mapModel([lwwModel], (map, { key, op }) => {
    map.setLww(key, (op as Write).value, stampOf(op as Write))
    return op
  }),
  name: 'ormap',
}
