/** Lists the root fields that a change touches, so that a server can check them without opening the document. */
import { Reader } from '../codec/reader.ts'
import * as limits from '../limits.ts'
import type { Change } from './change.ts'
import { retirementBy } from './retired-fields.ts'

/** A root field by name and type number. */
export interface FieldName {
  /** The field's key in the schema. */
  readonly name: string
  /** The number that identifies the type in the encoding. See `tags`. */
  readonly tag: number
}

/** Returns the root fields that a change affects. Throws `CORE_DECODE_*`. O(fields), regardless of their size. */
export function changedFields(
  change: Pick<Change, 'bytes' | 'payloadAt'> & Partial<Pick<Change, 'header'>>,
): readonly FieldName[] {
  const fields = writtenFields(change)
  // A migration marker has no content, but hides a field's old type (see `retired-fields.ts`), so list that field.
  const retired = change.header && retirementBy(change.header.actor)
  if (!retired) return fields
  return [...fields, { name: retired.path[0] as string, tag: retired.path.length === 1 ? retired.to : 0 }]
}

/** Like `changedFields`, but omits a field that the change only retires. */
export function writtenFields({ bytes, payloadAt }: Pick<Change, 'bytes' | 'payloadAt'>): readonly FieldName[] {
  return readFieldNames(new Reader(bytes, payloadAt))
}

/** Reads the field names from an encoded root, consuming the rest of the reader. */
export function readFieldNames(
  reader: Reader,
  visit?: (field: FieldName, from: number, to: number) => void,
): readonly FieldName[] {
  const fields: FieldName[] = []
  for (let left = reader.count(3); left > 0; left -= 1) {
    const from = reader.at
    const field = { name: reader.string(limits.keyBytesMax), tag: reader.byte() }
    reader.skip(reader.varint())
    fields.push(field)
    visit?.(field, from, reader.at)
  }
  reader.finish()
  return fields
}
