/** This device's permissions in a document, as last reported by the server. */
import type { Path } from '@joinery/core'
import type { AccessState, Role } from '@joinery/sync'
import { everythingAllowed, includesRole } from '@joinery/sync/internal/device'
import { Watched } from '../client/listeners.ts'
import type { DocAccess } from './types.ts'

/** Returns whether `field` is writable or, if `field` is omitted, whether any field is. */
export function mayWrite({ role, fields }: Pick<AccessState, 'role' | 'fields'>, field?: string): boolean {
  const isWriter = includesRole(role, 'writer')
  if (field === undefined) return isWriter || fields.some((each) => each.mayWrite)
  return fields.find(({ name }) => name === field)?.mayWrite ?? isWriter
}

export class DocumentAccess extends Watched<AccessState> implements DocAccess {
  constructor(read: () => AccessState | undefined) {
    super(() => read() ?? everythingAllowed)
  }

  get role(): Role {
    return this.value.role
  }

  get reason(): string {
    return this.value.reason
  }

  mayWrite(path: Path = []): boolean {
    return mayWrite(this.value, path[0] === undefined ? undefined : String(path[0]))
  }

  readonly subscribe = (listener: () => void): (() => void) => this.listen(listener)
}
