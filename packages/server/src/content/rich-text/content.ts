/** The representations of rich text in HTTP requests. */
import type { JsonValue } from '@joinery/core'
import { isObject } from '@joinery/core/internal'
import { FORMATS } from '../../api/rich-text-formats.ts'
import { isStoredForm } from './stored.ts'

/** Whether a value is `{ markdown }`, `{ html }` or `{ prosemirror }`, optionally with `names`. */
export function isContent(value: JsonValue | undefined): boolean {
  if (!isObject(value) || !FORMATS.some((format) => Object.hasOwn(value, format))) return false
  return Object.keys(value).length === (Object.hasOwn(value, 'names') ? 2 : 1)
}

/** Whether there may be rich text anywhere in a value. */
export function hasContent(value: JsonValue | undefined): boolean {
  if (typeof value !== 'object' || value === null) return false
  return isContent(value) || isStoredForm(value) || isTransfer(value) || Object.values(value).some(hasContent)
}

/** Whether a value is a JSON Patch `move` or `copy` step. */
export const isTransfer = (step: JsonValue): boolean => isObject(step) && (step.op === 'move' || step.op === 'copy')
