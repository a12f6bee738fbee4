/** What an import tells its user besides the counts. */
import type { JsonValue } from '../codec/json.ts'

export const WARNING_KINDS = [
  'overwritten',
  'unrelated',
  'conflict',
  'not-imported',
  'not-deleted',
  'converted',
  'dropped',
  'several-values',
  'other-document',
] as const

export type Warning = {
  readonly kind: (typeof WARNING_KINDS)[number]
  readonly message: string
}

const SHOWN_LENGTH_MAX = 60

/** Abbreviates a value for a message. */
export function shown(value: JsonValue | undefined): string {
  const text = value === undefined ? 'nothing' : JSON.stringify(value)
  return text.length > SHOWN_LENGTH_MAX ? `${text.slice(0, SHOWN_LENGTH_MAX).replace(/[\ud800-\udbff]$/, '')}…` : text
}

export const OTHER_DOCUMENT: Warning = {
  kind: 'other-document',
  message: 'the file was exported from another document or field, so it is imported like any other file',
}
