/** Writes some fields of a record, or a rich text, as the difference to what the author had read. */
import { type Container, isSameJson, type JsonValue, Struct, Text, textDifference } from '@joinery/core'
import { isObject, isUnwritten, type JsonObject, keepPresent } from '@joinery/core/internal'
import { applyOperation } from '@joinery/sync'
import { isContent } from '../rich-text/content.ts'
import { mayBeRichText } from '../rich-text/stored.ts'
import { convertersOf, refuse, type WriteContext } from './context.ts'
import type { Shape } from './shape.ts'
import { specFor, takes, typeOf } from './types.ts'
import { fieldTypeIn, fieldValues, writeField } from './write.ts'

export function patchRecord(record: Struct, values: JsonObject, shape: Shape, context: WriteContext): void {
  keepPresent(record)
  for (const [name, value] of fieldValues(values)) {
    const field = record.field(name, specFor(fieldTypeIn(record, name, shape)))
    patchField(field, value, shape.field(name), context)
  }
}

export function patchRichText(target: Struct, content: JsonObject, context: WriteContext): void {
  const path = JSON.stringify(target.path())
  if (!mayBeRichText(target)) refuse('OP_INVALID', `expected rich text at ${path}, found a record`)
  const seen = context.past === undefined ? target : (seenOnce(target, context) as Struct | undefined)
  keepPresent(target)
  convertersOf(context).writeRichText(target, seen, content)
}

function patchField(field: Container, value: JsonValue, shape: Shape, context: WriteContext): void {
  const isStruct = field instanceof Struct && isObject(value)
  if (isStruct && !shape.isRichTextFor(value)) patchRecord(field, value, shape, context)
  else if (isStruct && isContent(value)) patchRichText(field, value, context)
  else if (context.past && field instanceof Text && typeof value === 'string') patchText(field, value, context)
  else {
    const merged = mergedValue(field, value, context)
    if (merged !== undefined) writeField(field, merged, shape, context)
  }
}

/** Undefined if the author has left the value as it was. A counter changes by as much as the author has changed it. */
function mergedValue(field: Container, value: JsonValue, { past }: WriteContext): JsonValue | undefined {
  const seen = past?.written.has(field) ? undefined : past?.find(field)
  past?.written.add(field)
  if (seen === undefined) return value
  const was = seen.toJSON()
  if (!isUnwritten(seen) && isSameJson(was, value)) return undefined
  const isCount = typeOf(field).endsWith('counter') && takes(typeOf(field), value)
  return isCount ? (value as number) + (field.toJSON() as number) - (was as number) : value
}

function patchText(field: Text, value: string, context: WriteContext): void {
  const was = (seenOnce(field, context)?.toJSON() ?? '') as string
  const { start, end } = textDifference(was, value)
  applyOperation(field, { type: 'delete', index: start, count: was.length - start - end }, context)
  applyOperation(field, { type: 'insert', index: start, text: value.slice(start, value.length - end) }, context)
}

/** A second write would need the text at `since` with the first write in it, which is nowhere. */
function seenOnce(text: Container, { past }: WriteContext): Container | undefined {
  if (past?.written.has(text)) {
    refuse(
      'OP_INVALID',
      `a request with an earlier "since" can replace the text at ${JSON.stringify(text.path())} only once`,
    )
  }
  past?.written.add(text)
  return past?.find(text)
}
