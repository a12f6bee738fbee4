/** Validates a value before any of it is written, to fail fast with an error that includes the path. */

import { definedEntries, type JsonValue, jsonKind, normalizeJson } from '../../codec/json.ts'
import * as JsonKind from '../../codec/json-kinds.ts'
import { isArray, isObject } from '../../codec/json-shapes.ts'
import { formatPath, located } from '../../codec/located.ts'
import { isWellFormed } from '../../codec/utf8.ts'
import { refuse } from '../../errors.ts'
import type { Path } from '../../kernel/patch.ts'
import * as limits from '../../limits.ts'
import { ARRAY_IN_ARRAY_BYTES, ARRAY_IN_OBJECT_BYTES, OBJECT_BYTES } from './sizes.ts'

/**
 * Throws `CORE_VALUE_INVALID` if a value is not JSON, and `CORE_LIMIT_EXCEEDED` if it cannot fit in one change.
 * @param present returns the current value. Its size is subtracted, because unchanged parts are not rewritten.
 */
export function checkValue(value: JsonValue, path: Path, present: () => JsonValue | undefined): void {
  const bytes = leastBytes(value, path)
  if (bytes > limits.changeBytesMax) checkSize(bytes - leastBytes(present() ?? null, path), path)
}

/** Like `checkValue`, for values inserted into the array at a path. */
export function checkElements(values: readonly JsonValue[], path: Path, index: number): void {
  const bytes = values.reduce<number>((sum, value, i) => sum + leastBytes(value, [...path, index + i]), 0)
  checkSize(bytes, path)
}

function checkSize(bytes: number, path: Path): void {
  if (bytes <= limits.changeBytesMax) return
  const advice = 'split it across changes, or store it as a file'
  const message = `the value at ${formatPath(path)} takes at least ${bytes} bytes (> limits.changeBytesMax): ${advice}`
  refuse('CORE_LIMIT_EXCEEDED', message)
}

/** Returns a lower bound on the size of a change that stores `value` as containers. Throws like `checkValue`. */
export function leastBytes(value: JsonValue, path: Path): number {
  const steps = [...path]
  let bytes = 0
  let elements = 0

  const visit = (item: JsonValue, inArray: boolean): void => {
    if (steps.length - path.length > limits.jsonDepthMax)
      refuse('CORE_LIMIT_EXCEEDED', 'limits.containerDepthMax exceeded')
    if (!isArray(item) && !isObject(item)) {
      bytes += scalarBytes(item)
      return
    }
    const members = isArray(item) ? [...item.entries()] : definedEntries(item)
    const overhead = isObject(item) ? OBJECT_BYTES : inArray ? ARRAY_IN_ARRAY_BYTES : ARRAY_IN_OBJECT_BYTES
    bytes += 1 + (members.length > 0 ? overhead + (inArray ? 2 : 1) * varintBytes(elements) : 0)
    for (const [step, member] of members) {
      if (typeof step === 'number') elements += 1
      bytes += typeof step === 'number' ? 1 : step.length
      steps.push(step)
      visit(member, typeof step === 'number')
      steps.pop()
    }
  }

  try {
    visit(value, false)
  } catch (error) {
    throw located(error, steps)
  }
  return bytes
}

/** Returns a scalar's minimum size. String length is checked on write, because text fields have a higher limit. */
function scalarBytes(value: JsonValue): number {
  if (typeof value === 'string' && isWellFormed(value)) return value.length
  normalizeJson(value)
  return jsonKind(value) === JsonKind.float ? 8 : 0
}

const varintBytes = (count: number): number => (count < 2 ** 7 ? 1 : count < 2 ** 14 ? 2 : 3)
