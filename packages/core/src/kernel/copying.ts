/**
 * Copies and restores a container of any type. Records and texts have no methods for this, because bundlers would keep
 * those in pages that have no list, map or tree.
 */
import type { JsonValue } from '../codec/json.ts'
import { isResettable } from '../types/tag-numbers.ts'
import type { Container } from './container.ts'
import { copySequence, pasteSequence } from './lists/sequence-undo.ts'
import type { Undoable } from './lists/undoable.ts'
import * as $ from './members.ts'
import { type ContainerCopy, isShared, isSharedEdit } from './shared-edit-marks.ts'
import { type Spec, specIn } from './spec.ts'

interface FieldHolder extends Container {
  [$.parts](): readonly { readonly name: string; readonly container: Container }[]
  field(name: string, spec: Spec): Container
}

const isRecord = (container: Container): container is FieldHolder => $.parts in container

/** Returns JSON from which `pasteValue` can recreate a value, including container types and element ids. */
export function copyValue(value: Container): JsonValue {
  if (value[$.copy]) return value[$.copy]?.() as JsonValue
  if (!isRecord(value)) return copySequence(value as Undoable<unknown>)
  return value[$.parts]().map(({ name, container }) => [name, container[$.tag], copyValue(container)])
}

/** Restores a value from `copyValue` without overwriting what other users have written since. */
export function pasteValue(value: Container, copied: JsonValue): void {
  if (value[$.paste]) value[$.paste]?.(copied)
  else if (!isRecord(value)) pasteSequence(value as Undoable<unknown>, copied)
  else {
    for (const [name, tag, field] of copied as [string, number, JsonValue][]) {
      pasteValue(value.field(name, specIn(value[$.place].site.types, tag)), field)
    }
  }
}

/** Whether a list element can be reset. Unlike the values of maps, it may have fields of any type. */
export const canBeEmptied = (value: Container): boolean =>
  isRecord(value) ? value[$.parts]().every(({ container }) => canBeEmptied(container)) : isResettable(value[$.tag])

export function copyOf(container: Container): ContainerCopy {
  return [container[$.tag], copyValue(container), isShared(container) || isSharedEdit(container)]
}

/** Adds to a value that another device has restored the list elements and text that it has left expired. */
export function pasteExpired(value: Container, copied: JsonValue): void {
  if ($.sequence in value) pasteSequence(value as Container as Undoable<unknown>, copied, true)
  else if (isRecord(value)) {
    for (const [name, tag, field] of copied as [string, number, JsonValue][])
      pasteExpired(value.field(name, specIn(value[$.place].site.types, tag)), field)
  }
}
