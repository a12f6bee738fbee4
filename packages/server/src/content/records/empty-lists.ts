/** Records do not store empty lists, so such lists are missing from the JSON that a patch is applied to. */
import { type JsonValue, Struct } from '@joinery/core'
import { isObject, type JsonObject } from '@joinery/core/internal'
import { isTransfer } from '../rich-text/content.ts'
import { refuse } from './context.ts'
import { follow, partAt, partsOf, type Trace, traceAt } from './lineage.ts'
import { tokensOf } from './pointers.ts'
import type { Shape } from './shape.ts'
import { takes } from './types.ts'

/** Adds patch steps that create each missing list before its first element is inserted. Throws `OP_INVALID`. */
export function withEmptyLists(root: Trace, steps: readonly JsonValue[], shape: Shape): JsonValue[] {
  return steps.flatMap((step): JsonValue[] => {
    if (!isObject(step)) return [step]
    const insertsFirst = (step.op === 'add' || isTransfer(step)) && /\/[0-]$/.test(`${step.path}`)
    const all = [...(insertsFirst ? additionsFor(root, parentOf(root, step), shape) : []), step]
    for (const each of all) follow(root, each)
    return all
  })
}

/** Returns the path of the destination's parent before the step is applied, since a `move` can shift its indices. */
function parentOf(root: Trace, { op, from, path }: JsonObject): string[] {
  const [tokens, source] = [tokensOf(path).slice(0, -1), tokensOf(from)]
  const [index, depth] = [Number(source.pop()), source.length]
  const isBehind = source.every((token, i) => token === tokens[i]) && Number(tokens[depth]) >= index
  const shifts = op === 'move' && isBehind && Array.isArray(partsOf(traceAt(root, source) ?? {}))
  return shifts ? tokens.with(depth, `${Number(tokens[depth]) + 1}`) : tokens
}

function additionsFor(root: Trace, tokens: readonly string[], shape: Shape): JsonObject[] {
  let [at, record, start, present] = [root, root.container, 0, 0]
  for (const token of tokens) {
    const part = partAt(at, token)
    if (part === undefined) break
    at = part
    present += 1
    if (part.container !== undefined) [record, start] = [part.container, present]
  }
  if (present === tokens.length || !(record instanceof Struct)) return []
  const type = fieldAt(shape.at(record), tokens.slice(start))?.fieldType
  if (type === 'lww' || type === 'mvreg') {
    refuse(
      'OP_INVALID',
      `no value exists at "${pointerOf(tokens)}", and no other record has a list there: use "set" with "types"`,
    )
  }
  if (type === undefined || !takes(type, [])) return []
  return tokens
    .map((_, i) => ({ op: 'add', path: pointerOf(tokens.slice(0, i + 1)), value: i === tokens.length - 1 ? [] : {} }))
    .slice(present)
}

/** Returns the shape at a field path; undefined unless each parent is a record or of unknown type. */
function fieldAt(record: Shape, [name = '', ...rest]: readonly string[]): Shape | undefined {
  const field = record.field(name)
  if (rest.length === 0) return field
  return ['record', 'lww'].includes(field.fieldType) ? fieldAt(field, rest) : undefined
}

function pointerOf(tokens: readonly string[]): string {
  return tokens.map((token) => `/${token.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('')
}
