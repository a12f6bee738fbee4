/** Infers the schema that opens imported documents, as an object and as source code. */
import {
  defineSchema,
  type FieldSpecs,
  json,
  list,
  lww,
  orMap,
  pnCounter,
  type RichTextOptions,
  richText,
  type Schema,
  type Spec,
  text,
} from '@joinery/core'
import type { MapValue, RichValue, Value } from './value.ts'

type RichShape = Pick<RichValue, 'kind' | 'inline' | 'overlapping'>

/** The type of a field. A map with `of` is an `orMap`, and one without is `json()`. */
export type Shape = RichShape | { readonly kind: Exclude<Value['kind'], 'richText'>; readonly of?: Shape }

export type Shapes = ReadonlyMap<string, Shape>

export const shapesOf = ({ entries }: MapValue): Shapes =>
  new Map([...entries].map(([name, value]) => [name, shapeOf(value)]))

function shapeOf(value: Value): Shape {
  if (value.kind === 'richText') return { kind: value.kind, inline: value.inline, overlapping: value.overlapping }
  const { kind } = value
  const children = (kind === 'list' ? value.items : kind === 'json' ? [...value.entries.values()] : []).map(shapeOf)
  const isUniform = kind === 'list' && children.every((child) => child.kind === children[0]?.kind)
  const [first, ...others] = isUniform ? children : children.filter(isBeyondJson)
  if (first === undefined || first.kind === 'lww') return { kind }
  return { kind, of: others.reduce(unify, first) }
}

/** Whether a shape contains a type that `json()` cannot edit. */
function isBeyondJson(shape: Shape): boolean {
  return shape.kind === 'richText' || shape.kind === 'pnCounter' || (shape.of !== undefined && isBeyondJson(shape.of))
}

/** Returns a shape that covers both, or the first if there is none. */
function unify(a: Shape, b: Shape): Shape {
  if (a.kind === 'richText' && b.kind === 'richText') {
    return { kind: a.kind, inline: union(a.inline, b.inline), overlapping: union(a.overlapping, b.overlapping) }
  }
  if (a.kind !== b.kind || !('of' in b)) return a
  return 'of' in a ? { ...a, of: unify(a.of, b.of) } : b
}

const union = (a: readonly string[], b: readonly string[]): string[] => [...new Set([...a, ...b])]

/** Adds the fields of another document. Returns false, and changes nothing, if a field has another type there. */
export function extendShapes(known: Map<string, Shape>, added: Shapes): boolean {
  if ([...added].some(([name, { kind }]) => (known.get(name)?.kind ?? kind) !== kind)) return false
  for (const [name, shape] of added) known.set(name, unify(known.get(name) ?? shape, shape))
  return true
}

export function richOptions({ inline, overlapping }: RichShape): RichTextOptions {
  return {
    ...(overlapping.length > 0 && { marks: Object.fromEntries(overlapping.map((mark) => [mark, 'overlaps'])) }),
    ...(inline.length > 0 && { inline }),
  }
}

export function schemaOf(shapes: Shapes): Schema<FieldSpecs> {
  return defineSchema(Object.fromEntries([...shapes].map(([name, shape]) => [name, specOf(shape)])))
}

function specOf(shape: Shape): Spec {
  if (shape.kind === 'richText') return richText(richOptions(shape))
  if (shape.of !== undefined) return shape.kind === 'list' ? list(specOf(shape.of)) : orMap(specOf(shape.of))
  const create: () => Spec = { json, list, lww, pnCounter, text }[shape.kind]
  return create()
}

export function schemaCodeOf(shapes: Shapes): string {
  const keyOf = (name: string) => (/^[a-z]\w*$/i.test(name) ? name : `[${JSON.stringify(name)}]`)
  const fields = [...shapes].map(([name, shape]) => `  ${keyOf(name)}: ${codeOf(shape)},\n`)
  return `defineSchema({\n${fields.join('')}})`
}

function codeOf(shape: Shape): string {
  if (shape.kind === 'richText') return `richText(${JSON.stringify(richOptions(shape)).replace(/^{}$/, '')})`
  if (shape.of === undefined) return `${shape.kind}()`
  return `${shape.kind === 'list' ? 'list' : 'orMap'}(${codeOf(shape.of)})`
}
