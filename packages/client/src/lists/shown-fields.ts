/** The row that a list shows for a document: values by field name or path. Unset fields are omitted. */
import { isSameJson } from '@joinery/core'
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
export function shownRow(names: readonly string[], values: ListValues<ListedValue>): Shown {
  return shown(names, (_, i) => values[i])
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
