/** The row that a list shows for a document: values by field name or path. Unset fields are omitted. */
import { type FieldSpecs, isSameJson, tags } from '@joinery/core'
import type { ListedValue, ListQuery, ListValues } from '@joinery/sync'
import { type FindField, listedValueOf, searchedTextOf } from '@joinery/sync/internal'

export type Shown = Readonly<Record<string, ListedValue>>

/** On the device, a name that begins with this selects the whole text of a field. */
export const WHOLE_TEXT = '\t'

function shown(names: readonly string[], valueAt: (name: string, i: number) => ListedValue | undefined): Shown {
  const values = names.map((name, i) => [name, valueAt(name, i) ?? null] as const)
  return Object.fromEntries(values.filter(([, value]) => value !== null))
}

/** Builds a row from the values that the server sent. */
export type RowReader = (values: ListValues<ListedValue>) => Shown

/** Omits the values that do not fit their field in the schema, as those of a document before its migration. */
export function rowReader(fields: ListQuery['fields'], specs: FieldSpecs): RowReader {
  const fits = (name: string, value: ListedValue | undefined): boolean => {
    const { tag = tags.lww } = specs[name] ?? {}
    if (tag === tags.lww || tag === tags.struct) return true
    return fields[name] === null ? Array.isArray(value) : typeof value === typeof fields[name]
  }
  return (values) => shown(Object.keys(fields), (name, i) => (fits(name, values[i]) ? values[i] : fields[name]))
}

export function shownDocument(fields: ListQuery['fields'], find: FindField): Shown {
  return shown(Object.keys(fields), (name) =>
    name.startsWith(WHOLE_TEXT) ? searchedTextOf(find, name.slice(1)) : (listedValueOf(find, name) ?? fields[name]),
  )
}

export const isSameRow = (a: Shown | undefined, b: Shown | undefined): boolean => isSameJson(a ?? null, b ?? null)

/** Returns the root field of a name that may be a path. */
export const rootFieldOf = (name: string, root: object): string =>
  name in root ? name : (name.split('.')[0] as string)
