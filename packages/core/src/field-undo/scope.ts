/** Decides which effects of an undo step belong to a field. */
import { isSameJson } from '../codec/difference.ts'
import { refuse } from '../errors.ts'
import { addressOf, follow } from '../kernel/addresses.ts'
import { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Address } from '../kernel/shared-edits.ts'
import { recordOf, type StoredRecord } from '../reads/records.ts'
import type { RichText } from '../rich/rich-text.ts'

/** The name of a root field, or a function that returns a nested field or record, or undefined while there is none. */
export type UndoField<R> = (keyof R & string) | ((root: R) => object | undefined)

/** Whether the container at an address is part of a field. */
export type Scope = (address: Address) => boolean

export function scopeOf<R extends object>(root: R, field: UndoField<R>): Scope {
  const [top, { fields = {} }] = recordOf(root) as StoredRecord
  if (typeof field === 'string') {
    if (!Object.hasOwn(fields, field)) refuse('CORE_SCHEMA_INVALID', `the schema has no field "${field}"`)
    return ([name]) => name === field
  }
  const handle = field(root)
  if (handle === undefined) return () => false
  const wanted = addressOf(containerOf(handle))
  return (address) => {
    if (address[0] !== wanted[0]) return false
    // Resolve the address, because a restored element may be a copy with another id.
    const found = follow(top, address.slice(0, wanted.length))
    return found !== undefined && isSameJson(addressOf(found), wanted)
  }
}

function containerOf(handle: object): Container {
  if (handle instanceof Container) return handle
  const record = recordOf(handle)?.[0] ?? (handle as Partial<RichText>).parts?.text[$.place].parent
  return record ?? refuse('CORE_VALUE_INVALID', 'expected a field or record; for json() or graph(), select its parent')
}
