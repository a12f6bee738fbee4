/**
 * Tracks the permissions of the authors within one commit. The first change to a new document makes its author the
 * owner, effective from the next change in the same commit. The caller holds the document's lock.
 */
import type { Principal, Role } from '@joinery/sync'
import { type Closed, closed } from './closing.ts'
import { type Grants, NO_GRANTS } from './grant.ts'
import type { Permission } from './permission.ts'
import type { Permissions } from './permissions.ts'
import { RULES } from './who.ts'

export interface Guests {
  isGuest(principal: Principal): boolean
}

export interface RightsOptions {
  readonly permissions: Permissions
  /** Id of the document. */
  readonly document: string
  readonly grants: Grants | undefined
  readonly suspended?: Grants | undefined
  readonly exists: boolean
  /** Identifies clients that have a copy of a missing document but did not own it. */
  readonly recovery?: Guests
}

interface Recovered {
  /** Whether the lost data may include changes to grants. */
  readonly mayLackGrants: boolean
  /** Whether the principal's device is one of the document's authors. */
  readonly hasWritten: boolean
}

/** Returns the role required to submit a snapshot. Anyone who may create a missing document may restore it. */
export const roleToRecover = (exists: boolean): Role => (exists ? 'owner' : 'writer')

export class Rights {
  readonly #options: RightsOptions
  #created: Grants | undefined
  #closed: Closed | undefined
  #exists: boolean

  constructor(options: RightsOptions) {
    this.#options = options
    this.#exists = options.exists
  }

  of(principal: Principal): Permission {
    const { permissions, document, grants } = this.#options
    if (!this.#exists && !this.#isGuest(principal)) return permissions.ofCreator(principal, document)
    return permissions.of(principal, document, this.#closed?.access ?? this.#created ?? grants)
  }

  get exists(): boolean {
    return this.#exists
  }

  #isGuest(principal: Principal): boolean {
    return !this.#exists && this.#options.recovery?.isGuest(principal) === true
  }

  /** Records that a change by the principal was applied, which may create the document. */
  applied(principal: Principal): void {
    if (this.#exists) return
    if (!this.#isGuest(principal)) this.#created = this.#options.permissions.grantsOfCreator(principal)
    this.#exists = true
  }

  /**
   * Records that the principal resent lost content. If a revocation may have been lost too, suspends the affected
   * grants and returns the remaining and suspended ones. Must be called before `applied`.
   */
  recovered(principal: Principal, { mayLackGrants, hasWritten }: Recovered): Closed | undefined {
    const { permissions, document, grants, suspended } = this.#options
    // A guest's copy does not show that it still had a role, and the right to create documents is none.
    const sender = this.#isGuest(principal) ? undefined : { ...this.of(principal), principal, hasWritten }
    // If a non-owner restores the document, suspend its grants, so that it is listed for administrators to review.
    const lacksOwner =
      !sender && permissions.of(principal, document, NO_GRANTS).role !== permissions.ofCreator(principal, document).role
    // Devices keep no record of rule changes, so any rule for other users may be outdated.
    const doubts = { grants: mayLackGrants || lacksOwner, rules: permissions.hasRulesForOthers(principal, document) }
    if (!doubts.grants && !doubts.rules) return undefined
    const before = this.#closed ?? { access: this.#created ?? grants, suspended }
    this.#closed = closed(before, doubts, sender)
    return this.#closed
  }

  /** Suspends access for everybody, including the client restoring the document. Must be called before `applied`. */
  closeToAll(): Closed {
    const nothing: Grants = { [RULES]: 'none' }
    this.#closed = { access: nothing, suspended: nothing }
    return this.#closed
  }

  /** The remaining and suspended grants, if this commit suspends access to the document. */
  get closed(): Closed | undefined {
    return this.#closed
  }

  /** The document's initial grants, if this commit creates it. */
  get created(): Grants | undefined {
    return this.#created
  }
}
