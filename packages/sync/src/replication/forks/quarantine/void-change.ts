/**
 * A void change replaces a forked actor's changes from the fork onwards. It is a no-op that owns all remaining dots, so
 * the actor cannot write again and dependent changes can still be applied. Every node derives the same bytes from the
 * proof, so void changes are never sent.
 *
 * It is an unsigned format 1 change with time 0, no dependencies and no fields.
 */
import { type ActorId, type ChangeHeader, KIND_CHANGE, limits, Writer } from '@joinery/core'
import { writeUint32 } from '@joinery/core/internal'

/** @param check the chain check of the change that precedes `first`, or 0 if there is none. */
export function voidChange(incarnation: string, actor: ActorId, first: number, check: number): Uint8Array {
  const writer = new Writer(128)
  const noFlags = 0
  const noTime = 0
  const noDependencies = 0
  const noFields = 0
  writer.byte(KIND_CHANGE)
  writer.varint(noFlags)
  writer.string(incarnation)
  writer.varint(1)
  writer.string(actor)
  writer.varint(first)
  writer.varint(limits.dotCounterMax - first + 1)
  writeUint32(writer, check)
  writer.varint(noTime)
  writer.varint(noDependencies)
  writer.varint(noFields)
  return writer.finish()
}

/** Returns whether a stored change is void. Only void changes are unsigned and end at the maximum counter. */
export function isVoid({ first, length, signature }: ChangeHeader): boolean {
  return first + length - 1 === limits.dotCounterMax && signature === undefined
}
