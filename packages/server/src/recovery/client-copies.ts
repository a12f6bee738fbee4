/** Acts on a document's condition when a client subscribes: asks for what is lost, or warns the operator. */
import { VersionVector } from '@joinery/core'
import { isMigratedFurther } from '@joinery/core/internal'
import { type Opened, type Role, SessionRefusal } from '@joinery/sync'
import { LACKING } from '@joinery/sync/internal'
import type { ServiceParts } from '../api/assemble.ts'
import { documentAttributes } from '../documents/attributes.ts'
import { UNKNOWN } from '../documents/catch-up.ts'
import type { LiveDocument } from '../documents/live-document.ts'
import type { Losses, Opening } from '../documents/losses.ts'
import { isDiverged, versionOf } from '../documents/lost-migrations.ts'
import { denial } from '../permissions/permission.ts'
import { roleToRecover } from '../permissions/rights.ts'
import { conditionOf, hasReceived } from './condition.ts'
import { LossReports } from './loss-reports.ts'
import { whenBack } from './lost-changes.ts'
import { UnusedMigrations } from './unused-migrations.ts'

/** A reserved incarnation, sent to a client to make it set its copy aside. No real document uses it. */
const MIGRATED_AGAIN = 'joinery:migrated-again'
const UNCONVERTED = 'the server has lost changes that only the latest release can bring back: reload the application'

export class ClientCopies implements Pick<Losses, 'denied' | 'unmergeable' | 'compare'> {
  readonly #parts: ServiceParts
  readonly #reports: LossReports
  readonly #unused: UnusedMigrations

  constructor(parts: ServiceParts) {
    this.#parts = parts
    this.#reports = new LossReports(parts.onWarning)
    this.#unused = new UnusedMigrations(parts)
  }

  get #storeId(): string {
    return this.#parts.store.identity.storeId
  }

  /** Warns the operator if the device may hold the only copy of lost data. Nothing is revealed to the device. */
  async denied(opening: Opening): Promise<void> {
    const { principal, key, found, from } = opening
    if (from.by === 'nothing' || !hasReceived(from)) return
    const { type } = await conditionOf(opening, this.#storeId)
    const isPastHead =
      from.by === 'position' && from.storeId === this.#storeId && from.version > (found?.head.version ?? 0)
    const isLost = isPastHead || (type !== 'intact' && type !== 'unknown-incarnation')
    const owns = from.by === 'vector' && from.owns
    if (isLost) this.#reports.report(key, { what: 'a copy', principal, owns })
    if (owns && from.incarnation === found?.head.incarnation) this.#reports.claimed(found.head, principal)
  }

  async unmergeable(opening: Opening): Promise<string | undefined> {
    const { principal, key, found, from } = opening
    const as = found?.head.incarnation
    if (as === undefined || from.by === 'nothing' || from.incarnation === as || !hasReceived(from)) return undefined
    if ((await conditionOf(opening, this.#storeId)).type === 'intact') return undefined
    this.#reports.report(key, { what: 'an incarnation', principal })
    return as
  }

  async compare(opening: Opening): Promise<Partial<Opened>> {
    const { principal, key, from } = opening
    const document = this.#parts.registry.live(key) as LiveDocument
    if (from.by === 'position') this.#parts.hooks.losses?.shown(principal, key, opening.found?.head, from)
    const condition = await conditionOf(opening, this.#storeId)
    switch (condition.type) {
      case 'intact':
        return { isPositionVoid: await isPositionVoid(opening, document) }
      case 'missing':
        if (from.by === 'vector') document.recovery.missing(principal, from)
        return this.#askFor(document, opening, condition.role)
      case 'lost-changes':
        return this.#askFor(document, opening, condition.role)
      case 'migrated-again':
        await this.#makeWayFor(opening)
        this.#reports.report(key, { what: 'a migration', principal })
        return { ...UNKNOWN, isLost: true, unmergeableAs: MIGRATED_AGAIN }
      case 'lost-incarnation':
        // A client that has received nothing may have just lost a race to create the document.
        if (hasReceived(from)) this.#reports.report(key, { what: 'an incarnation', principal })
        return { isLost: true }
      case 'unknown-incarnation':
        return {}
    }
  }

  /** Throws `SessionRefusal` if the copy's migration can take the place of the document's. */
  async #makeWayFor({ found, from, key, principal, permission }: Opening): Promise<void> {
    if (from.by !== 'vector') return
    const unused = await this.#unused.find(found?.opened ?? (await found?.load()), versionOf(from))
    if (!unused) return
    if (denial(permission, roleToRecover(true)) !== undefined) {
      this.#reports.report(key, { what: 'changes', principal, owns: from.owns })
      throw new SessionRefusal('missing_dependencies', LACKING)
    }
    if (!(await found?.isBehind())) await this.#unused.withdraw(unused)
    throw new SessionRefusal('unavailable', 'you can now restore the lost changes: subscribe again')
  }

  /**
   * Asks the client to resend what is lost, if it has `role`. Clients take turns, because most hold the same changes
   * and only the first needs to send them.
   */
  async #askFor(
    document: LiveDocument,
    { found, from, principal, permission }: Opening,
    role: Role,
  ): Promise<Partial<Opened>> {
    const { registry, scheduler, sessionLimits, onWarning } = this.#parts
    if (from.by !== 'vector' || !(await document.catchUps.isLacking(from, found))) return {}
    const mayRecover = denial(permission, role) === undefined
    const { doc } = found?.opened ?? (await found?.load()) ?? {}
    const [copy, stored] = [versionOf(from), doc?.version() ?? new VersionVector()]
    const refusal = doc && refusalOf(copy, stored, mayRecover)
    const mustWait = (await found?.isBehind()) || this.#unused.isWithdrawnFrom(copy)
    if (mustWait || (mayRecover && !refusal && !document.recovery.begin(scheduler.nowMs()))) {
      const { retryAfterMs } = sessionLimits
      throw new SessionRefusal('rate_limited', 'another client is restoring changes that the server lost', {
        retryAfterMs,
      })
    }
    if (!mayRecover) this.#reports.report(document.key, { what: 'changes', principal, owns: from.owns })
    if (refusal) throw refusal
    document.lacking.add(copy, stored)
    return { isLacking: mayRecover, whenBack: (onBack) => whenBack({ document, from, registry, onWarning }, onBack) }
  }
}

/** A copy that has merged with the server's would hide which edits a migration has seen. */
function refusalOf(copy: VersionVector, stored: VersionVector, mayRecover: boolean): SessionRefusal | undefined {
  const isApart = isDiverged(copy, stored)
  if (mayRecover) return isApart ? new SessionRefusal('outdated', UNCONVERTED) : undefined
  // Nor may the device send old edits, whose conversions would follow only after the lost migration.
  return isApart || isMigratedFurther(copy, stored) ? new SessionRefusal('missing_dependencies', LACKING) : undefined
}

/** Returns whether the client's position predates a repair or rollback, which may have dropped its changes. */
async function isPositionVoid({ from, found, actor }: Opening, { catchUps }: LiveDocument): Promise<boolean> {
  if (from.by !== 'position' || from.incarnation !== found?.head.incarnation) return false
  const { repairedAt = 0 } = documentAttributes(found.head)
  if (from.version > 0 && from.version <= repairedAt) return true
  return !(await catchUps.isSameLog(from, actor, found))
}
