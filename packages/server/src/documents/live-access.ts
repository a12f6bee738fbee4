/** Tracks the permissions of one document's subscribers, and notifies watchers when they change. */
import type { AccessState, DocumentHead, DocumentKey, HostedAccess, Principal } from '@joinery/sync'
import { stateOf } from '../permissions/describe.ts'
import type { Grants } from '../permissions/grant.ts'
import type { Permission } from '../permissions/permission.ts'
import type { Permissions } from '../permissions/permissions.ts'
import type { Guests } from '../permissions/rights.ts'
import { grantsOf } from './attributes.ts'

export class LiveAccess implements HostedAccess {
  readonly #key: DocumentKey
  readonly #permissions: Permissions
  readonly #guests: Guests
  readonly #watchers = new Set<() => void>()
  #grants: Grants | undefined
  #exists: boolean

  constructor(key: DocumentKey, head: DocumentHead | undefined, permissions: Permissions, guests: Guests) {
    this.#guests = guests
    this.#key = key
    this.#permissions = permissions
    this.#grants = grantsOf(head)
    this.#exists = head !== undefined && !head.deleted
  }

  permission(principal: Principal): Permission {
    const { id } = this.#key
    const isCreator = !this.#exists && !this.#guests.isGuest(principal)
    return isCreator ? this.#permissions.ofCreator(principal, id) : this.#permissions.of(principal, id, this.#grants)
  }

  of(principal: Principal): AccessState | undefined {
    return stateOf(this.permission(principal))
  }

  watch(onChange: () => void): () => void {
    this.#watchers.add(onChange)
    return () => this.#watchers.delete(onChange)
  }

  /** Reads the grants from a new head, and notifies watchers if access may have changed. */
  update(head: DocumentHead | undefined): void {
    const grants = grantsOf(head)
    const exists = head !== undefined && !head.deleted
    if (grants === this.#grants && exists === this.#exists) return
    this.#grants = grants
    this.#exists = exists
    this.review()
  }

  /** Notifies watchers that grants or rules have changed. */
  review(): void {
    for (const onChange of [...this.#watchers]) onChange()
  }
}
