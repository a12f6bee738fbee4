/** Finds out, when a client subscribes, whether its copy has something that the store has lost. */
import { type Opened, SessionRefusal } from '@joinery/sync'
import type { ServiceParts } from '../api/assemble.ts'
import { documentAttributes } from '../documents/attributes.ts'
import { isAhead } from '../documents/catch-up.ts'
import type { LiveDocument } from '../documents/live-document.ts'
import type { FoundDocument } from '../documents/loaded-document.ts'
import type { Losses, Opening, Wanted } from '../documents/losses.ts'
import { isMigratedAgain } from '../documents/lost-migrations.ts'
import { LossReports } from './loss-reports.ts'
import { whenBack } from './lost-changes.ts'
import { hasReceived, isLostIncarnation, outlivesDeletion } from './lost-incarnations.ts'

/** A reserved incarnation, sent to a client to make it set its copy aside. No real document uses it. */
const MIGRATED_AGAIN = 'joinery:migrated-again'

export class ClientCopies implements Pick<Losses, 'denied' | 'unmergeable' | 'compare'> {
  readonly #parts: ServiceParts
  readonly #storeId: string
  readonly #reports: LossReports

  constructor(parts: ServiceParts) {
    this.#parts = parts
    this.#storeId = parts.store.identity.storeId
    this.#reports = new LossReports(parts.onWarning)
  }

  /** Warns the operator if the device may hold the only copy of lost data. Nothing is revealed to the device. */
  async denied({ principal, key, found, from }: Opening): Promise<void> {
    if (from.by === 'nothing' || !hasReceived(from)) return
    const isLost =
      found === undefined ||
      isLostIncarnation(from, found.head, this.#storeId) ||
      (from.by === 'position' && from.storeId === this.#storeId && from.version > found.head.version) ||
      (await isAhead(from, found))
    const owns = from.by === 'vector' && from.owns
    if (isLost) this.#reports.report(key, { what: 'a copy', principal, owns })
    if (owns && from.incarnation === found?.head.incarnation) this.#reports.claimed(found.head, principal)
  }

  async unmergeable(opening: Opening, obstacle: SessionRefusal | undefined): Promise<Opened['unmergeable']> {
    const { principal, key, found, from } = opening
    if (found === undefined) return undefined
    if (obstacle !== undefined) {
      if (!outlivesDeletion(from, found.head, this.#storeId)) return undefined
      this.#reports.report(key, { what: 'an incarnation', principal })
      return { as: found.head.incarnation, refusal: obstacle }
    }
    if (!(await isMigratedAgain(from, found))) return undefined
    this.#reports.report(key, { what: 'a migration', principal })
    const message = 'the document was migrated again after a restore from a backup'
    return { as: MIGRATED_AGAIN, refusal: new SessionRefusal('schema_mismatch', message) }
  }

  async compare(opening: Opening, mayRecover: boolean): ReturnType<Losses['compare']> {
    const { principal, key, found, from, actor } = opening
    const document = this.#parts.registry.live(key) as LiveDocument
    if (found === undefined && from.by === 'vector') document.recovery.missing(principal, from)
    const lacking = await this.#lacking(document, opening, mayRecover)
    const isLost = found !== undefined && isLostIncarnation(from, found.head, this.#storeId)
    if (isLost && !mayHaveJustBegun(opening)) this.#reports.report(key, { what: 'an incarnation', principal })
    const isPositionVoid =
      found !== undefined &&
      (isBeforeRepair(opening, found) || !(await document.catchUps.isSameLog(from, actor, found)))
    return { ...lacking, isLost, isPositionVoid }
  }

  /**
   * Determines whether the client has changes that this server lost, and whether it should resend them. Clients take
   * turns, because most hold the same changes and only the first needs to send them.
   */
  async #lacking(
    document: LiveDocument,
    { found, from, deflates, principal }: Opening,
    mayRecover: boolean,
  ): Promise<Pick<Opened, 'isLacking' | 'whenBack'>> {
    const { registry, scheduler, sessionLimits, onWarning } = this.#parts
    // Clients on an older protocol version do not support recovery.
    if (deflates === undefined || from.by !== 'vector' || !(await document.catchUps.isLacking(from, found))) {
      return { isLacking: false }
    }
    if ((await found?.isBehind()) || (mayRecover && !document.recovery.begin(scheduler.nowMs()))) {
      const { retryAfterMs } = sessionLimits
      throw new SessionRefusal('rate_limited', 'another client is restoring changes that the server lost', {
        retryAfterMs,
      })
    }
    document.migrations.add(from)
    if (!mayRecover) this.#reports.report(document.key, { what: 'changes', principal, owns: from.owns })
    return { isLacking: mayRecover, whenBack: (onBack) => whenBack({ document, from, registry, onWarning }, onBack) }
  }
}

/** Returns whether the client may have just lost a race to create the document, so its copy was never stored. */
function mayHaveJustBegun({ from, actor }: Wanted): boolean {
  if (!hasReceived(from)) return true
  // Older clients, which do not send `owns`, may include their unsent changes in the vector.
  return from.by === 'vector' && from.owns === undefined && from.entries.every(([author]) => author === actor)
}

/** Returns whether the client's position predates a repair, so it may have changes that the repair dropped. */
function isBeforeRepair({ from, deflates }: Wanted, found: FoundDocument): boolean {
  if (from.by !== 'position' || deflates === undefined || from.incarnation !== found.head.incarnation) return false
  return from.version > 0 && from.version <= (documentAttributes(found.head).repairedAt ?? 0)
}
