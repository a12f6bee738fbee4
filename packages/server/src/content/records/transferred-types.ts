/** Preserves the type (text, list or map) of each value that a patch moves or copies, since it cannot be inferred. */
import { type Container, type JsonValue, type OrMap, Rga, Struct, Text } from '@joinery/core'
import { below, isArray, type JsonObject, keepPresent, placeOf } from '@joinery/core/internal'
import { isRichText } from '../rich-text/stored.ts'
import type { WriteContext } from './context.ts'
import { partsOf, shownAt, type Trace } from './lineage.ts'
import { isContainer } from './places.ts'
import { Shape } from './shape.ts'
import { isCollection } from './typed-values.ts'
import { type ContentType, JSON_TYPES, specFor, takes, typeOf } from './types.ts'

type Step = string | number

/** The location of a list or map: its enclosing field and its nesting depth in that field. */
interface Position {
  readonly field: Container
  readonly name: Step | undefined
  readonly depth: number
}

interface Source {
  readonly type: ContentType
  readonly parent: Position
}

/** A value in a patch's result that was moved or copied, or that contains such values. */
export interface Transfer {
  readonly step: Step
  readonly source: Source | undefined
  readonly inner: readonly Transfer[]
}

/** Finds the moved and copied values. Call it before writing the result, which clears the sources of moves. */
export function transfersIn(trace: Trace, isInside = false): Transfer[] {
  if (isInside && isRichText(trace.container)) return []
  const parts = isInside && trace.container !== undefined ? partsOf(trace) : trace.parts
  return [...(parts?.entries() ?? [])].flatMap(([step, part]) => {
    const isMoved = isInside || part.home?.parent !== trace || (typeof step === 'string' && part.home.step !== step)
    const source = isMoved && part.container !== undefined ? sourceOf(part.container) : undefined
    const inner = transfersIn(part, isMoved)
    return source === undefined && inner.length === 0 ? [] : [{ step, source, inner }]
  })
}

function sourceOf(container: Container): Source | undefined {
  const [type, { parent }] = [typeOf(container), placeOf(container)]
  return JSON_TYPES.includes(type) && isCollection(parent) ? { type, parent: positionOf(parent) } : undefined
}

function positionOf(container: Container, depth = 0): Position {
  const { parent, step } = placeOf(container)
  return parent === undefined || parent instanceof Struct
    ? { field: container, name: step, depth }
    : positionOf(parent, depth + 1)
}

/**
 * Gives moved or copied values their original types back, after they have been written as plain JSON.
 * @param json the value that was written to `target`.
 */
export function keepTypes(
  target: Container,
  json: JsonValue,
  transfers: readonly Transfer[],
  context: WriteContext,
): void {
  for (const { step, source, inner } of transfers) {
    const value = below(json, step) as JsonValue
    if (source !== undefined && isCollection(target) && !isContainer(below(target, step))) {
      if (takes(source.type, value) && admits(target, source, context))
        fill(replace(target, step, source.type), value, context)
    }
    const part = shownAt(target, step, value)
    if (part !== undefined) keepTypes(part, value, inner, context)
  }
}

/** Whether `target` can hold the source's type. A different field or nesting depth may allow only plain values. */
function admits(target: Container, { type, parent }: Source, context: WriteContext): boolean {
  const { field, name, depth } = positionOf(target)
  return (
    (name === parent.name && (depth === parent.depth || type === 'text')) || Shape.of(field, context).storage === 'json'
  )
}

function replace(parent: OrMap | Rga, step: Step, type: ContentType): Container {
  if (parent instanceof Rga) {
    parent.delete(Number(step))
    return parent.create(Number(step), specFor(type))
  }
  parent.remove(`${step}`)
  const made = parent.open(`${step}`, specFor(type))
  keepPresent(made)
  return made
}

function fill(empty: Container, value: JsonValue, { node }: WriteContext): void {
  if (empty instanceof Text) empty.insert(0, value as string)
  else if (isArray(value)) (empty as Rga).insertAll(0, value)
  else
    for (const [key, member] of Object.entries(value as JsonObject))
      (empty as OrMap).setLww(key, member, { replica: node })
}
