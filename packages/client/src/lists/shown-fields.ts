/** The row that a list shows for a document: plain values by field name. Unset fields are omitted. */
import type { Container } from '@joinery/core'
import { type ListQuery, type ListValues, type PlainValue, plainValueOf } from '@joinery/sync'

export type Shown = Readonly<Record<string, PlainValue>>

function shown(names: readonly string[], valueAt: (name: string, i: number) => PlainValue): Shown {
  const values = names.map((name, i) => [name, valueAt(name, i)] as const)
  return Object.fromEntries(values.filter(([, value]) => value !== null))
}

/** Builds a row from the values that the server sent. */
export function shownRow(names: readonly string[], values: ListValues): Shown {
  return shown(names, (_, i) => values[i] ?? null)
}

/** @param root the fields of an open document. */
export function shownDocument(fields: ListQuery['fields'], root: Readonly<Record<string, unknown>>): Shown {
  return shown(
    Object.keys(fields),
    (name) => plainValueOf(root[name] as Container | undefined) ?? (fields[name] as PlainValue),
  )
}

export function isSameRow(a: Shown | undefined, b: Shown | undefined): boolean {
  if (a === undefined || b === undefined) return a === b
  const names = Object.keys(a)
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name])
}
