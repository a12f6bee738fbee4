/** This device's permissions in a document, as last reported by the server. */

import type { Path } from '@joinery/core'
import type { AccessState, Role } from '@joinery/sync'
import { everythingAllowed } from '@joinery/sync/internal/device'
import { Watched } from '../common/listeners.ts'
import { mayWrite } from '../local/may-write.ts'
import type { DocAccess } from './types.ts'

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
