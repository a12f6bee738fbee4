import type { Template } from './template.ts'

export const fieldTypes = ['lww', 'ewFlag', 'dwFlag', 'total', 'gCounter', 'pnCounter'] as const
export const formats = ['auto', 'number', 'boolean', 'string', 'json'] as const

/** A field of a record, or a key of a map. */
export type Step = string | Template

/** One line of a map file. */
export interface Rule {
  readonly line: number
  readonly filter: readonly string[]
  /** Filters for topics that `filter` matches, but whose messages are not meant for this rule. */
  readonly exceptions: readonly (readonly string[])[]
  readonly isIncoming: boolean
  readonly isOutgoing: boolean
  readonly document: Template
  readonly path: readonly Step[]
  readonly type: (typeof fieldTypes)[number]
  readonly format: (typeof formats)[number]
  /** The path of the value inside a JSON payload. */
  readonly member: readonly string[]
  /** The payloads for true and false. */
  readonly words: readonly string[] | undefined
  /** The field's value is the device's value times this factor. */
  readonly scale: number
  readonly retain: boolean
}

/** Whether messages contain running totals. */
export const takesTotals = (type: Rule['type']): boolean => type === 'total' || type.endsWith('Counter')
