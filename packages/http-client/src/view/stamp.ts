/**
 * Write timestamps. Writes are stamped when queued, so that last-writer-wins follows edit order rather than arrival
 * order. The timestamp is kept separate from the operation until sending, because it may need a clock skew correction.
 */
import type { JsonValue } from '@joinery/core'
import { isObject } from '@joinery/core/internal'
import type { DocumentType, Operation } from '@joinery/sync'

/** Adds a timestamp to an operation that supports one and does not have one yet. */
export function stamped(type: DocumentType, op: Operation, micros: number): Operation {
  const target = type === 'doc' ? typeAtEnd(op.of) : type
  if (op.type === 'update' && typeof op.of === 'string' && isObject(op.op)) {
    return { ...op, op: stamped(op.of as DocumentType, op.op as Operation, micros) }
  }
  const isWrite = (target === 'lww' && 'set' in op) || (target === 'ormap' && op.type === 'set')
  const hasTime = op.ts_unix_ns !== undefined && op.ts_unix_ns !== 0 && op.ts_unix_ns !== '0'
  return isWrite && !hasTime && micros > 0 ? { ...op, ts_unix_ns: `${micros}000` } : op
}

/** Returns the type of the last container in an operation's path, as given by its `of` field. */
export function typeAtEnd(of: JsonValue | undefined): DocumentType | undefined {
  const last: unknown = Array.isArray(of) ? of.at(-1) : of
  return typeof last === 'string' ? (last as DocumentType) : undefined
}
