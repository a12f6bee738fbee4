/** A part of a document as its constraints see it, which is rendered only as far as they look at it. */
import { type Container, type JsonValue, OrMap, Rga } from '@joinery/core'
import { childOf } from '@joinery/core/internal'
import type { FieldType, FieldTypes } from '@joinery/core/json-schema'
import { richTextOf } from '../../content/rich-text/stored.ts'
import { elementsOf, fieldIn, hasType, isRecord, nameOf } from './field-types.ts'
import { plainValue, type Rendering, storedField } from './plain-value.ts'

export const FOR_CONSTRAINTS: Rendering = { richText: (stored) => `${richTextOf(stored)}`.trim(), hasIds: false }

export type Step = string | number

export interface CheckedValue {
  readonly isText?: boolean
  readonly render: () => JsonValue
  /** Set for records, maps and lists. */
  readonly parts?: Parts
}

export interface Parts {
  /** Set for lists. */
  readonly length?: number
  readonly steps: () => Iterable<Step>
  readonly at: (step: Step) => CheckedValue | undefined
}

/** @param type undefined if the schema does not say what the container holds. */
export function checkedValue(stored: Container | undefined, type: FieldType | undefined): CheckedValue {
  const render = () => (type === undefined ? stored?.toJSON() : plainValue(stored, type, FOR_CONSTRAINTS)) ?? null
  if (isRecord(type)) return { render, parts: fieldsIn(stored, type) }
  if (!(stored instanceof Rga || stored instanceof OrMap))
    return { render, isText: type === 'text' || type === 'richtext' }
  const inner = type && elementsOf(type)
  const element = (step: Step, plain: () => unknown): CheckedValue => {
    const child = childOf(stored, step)
    if (child === undefined) return { render: plain as () => JsonValue }
    return checkedValue(child, inner && hasType(child, inner) ? inner : undefined)
  }
  if (stored instanceof OrMap) {
    const at = (key: Step) => (stored.has(`${key}`) ? element(key, () => stored.getLww(`${key}`)) : undefined)
    return { render, parts: { steps: () => stored.keys(), at } }
  }
  const { length } = stored
  const at = (index: Step) => (Number(index) < length ? element(index, () => stored.get(Number(index))) : undefined)
  return { render, parts: { length, steps: () => Array<null>(length).keys(), at } }
}

function fieldsIn(record: Container | undefined, types: FieldTypes): Parts {
  const at = (name: Step): CheckedValue | undefined => {
    const type = fieldIn(types, `${name}`)
    if (type === undefined) return undefined
    const stored = storedField(record, `${name}`, type)
    const isOmitted = nameOf(type) === 'lww' && plainValue(stored, type, FOR_CONSTRAINTS) === undefined
    return isOmitted ? undefined : checkedValue(stored, type)
  }
  return { steps: () => Object.keys(types).filter(at), at }
}
