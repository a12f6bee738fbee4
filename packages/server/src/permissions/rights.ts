/**
 * What the authors of one commit may do. The first change of a new document makes its author the owner, which counts from the next change of the same
 * commit on. The caller holds the lock of the document.
 */
import type { Principal, Role } from '@joinery/sync'
import { type Closed, closed } from './closing.ts'
import type { Permission } from './permission.ts'
import type { Grants, Permissions } from './permissions.ts'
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
  /** Knows who has a copy of a missing document without having owned it. */
  readonly recovery?: Guests
}

interface Recovered {
  /** Whether changes of grants may be among what was lost. */
  readonly mayLackGrants: boolean
  /** Whether the principal's device is among the authors. */
  readonly hasWritten: boolean
}

/** The role that a snapshot needs. Whoever may create a missing document may also bring it back. */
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

  /** A change of the principal was applied. */
  applied(principal: Principal): void {
    if (this.#exists) return
    if (!this.#isGuest(principal)) this.#created = this.#options.permissions.grantsOfCreator(principal)
    this.#exists = true
  }

  /**
   * The principal has brought back lost content. Closes the document if a role in it may have ended meanwhile, and
   * returns what remains then. Call it before `applied`.
   */
  recovered(principal: Principal, { mayLackGrants, hasWritten }: Recovered): Closed | undefined {
    const { permissions, document, grants, suspended } = this.#options
    const sender = { ...this.of(principal), principal, hasWritten }
    // A document that comes back without its owner is closed, so that it is listed.
    const lacksOwner = !this.#exists && sender.role !== permissions.ofCreator(principal, document).role
    // Changes of rules leave no trace on devices.
    const doubts = { grants: mayLackGrants || lacksOwner, rules: permissions.hasRulesForOthers(principal, document) }
    if (!doubts.grants && !doubts.rules) return undefined
    const before = this.#closed ?? { access: this.#created ?? grants, suspended }
    this.#closed = closed(before, doubts, sender)
    return this.#closed
  }

  /** Closes the document to everybody, also to whoever brings it back. Call it before `applied`. */
  closeToAll(): Closed {
    const nothing: Grants = { [RULES]: 'none' }
    this.#closed = { access: nothing, suspended: nothing }
    return this.#closed
  }

  /** What remains of the grants, if this commit closes the document. */
  get closed(): Closed | undefined {
    return this.#closed
  }

  /** The grants of the document, if this commit creates it with any. */
  get created(): Grants | undefined {
    return this.#created
  }
}
