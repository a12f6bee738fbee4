/** On an owner's device, brings the key log in line with the grants and with the members' current keys. */
import type { FieldSpecs } from '@joinery/core'
import { purgeAll } from '@joinery/core/internal'
import { putGrant, readGrants } from '../../sharing/grant-requests.ts'
import type { Bridge } from '../document/bridge.ts'
import { headsOf, type Member } from '../keys/key-log.ts'
import type { Membership } from '../keys/membership.ts'
import type { MemberChange } from '../keys/next-entry.ts'
import { pendingSharesOf } from '../keys/pending-shares.ts'
import { retryConflicts } from '../request-failures.ts'
import { Serial } from '../waiting.ts'
import { online, requireOwner, saved, send } from './connection.ts'
import { resolveFork } from './forks.ts'
import { GrantReader, type Grants, UNKNOWN_GRANTS } from './grants.ts'
import { isHarmless } from './harmless-forks.ts'
import { readIdentitiesOf } from './identities.ts'
import { type Confirmation, planMembers, type Situation } from './plan.ts'
import { postEntry } from './post-entry.ts'
import { EMPTY_REVIEW, type Review, reviewOf } from './review.ts'

export class Reconciler<S extends FieldSpecs> {
  /** Changes of members run one at a time. */
  readonly serial: Serial = new Serial()
  readonly #bridge: Bridge<S>
  readonly #grants: GrantReader<S>
  #review = EMPTY_REVIEW
  #isWatched = false
  /** The revision of the key log and the grants at the last check. */
  #checked: string | undefined
  /** The check that is waiting for its turn. */
  #due: Promise<void> | undefined

  constructor(bridge: Bridge<S>) {
    this.#bridge = bridge
    this.#grants = new GrantReader(bridge)
    bridge.changed.add(() => {
      if ((this.#isAble || this.#mayMerge) && this.#checked !== this.#revision) void this.check()
    })
  }

  get review(): Review {
    return this.#isOwner ? this.#review : EMPTY_REVIEW
  }

  /** Called when the application reads the status, which shows who is waiting. */
  watch(): void {
    if (this.#isWatched) return
    this.#isWatched = true
    void this.check()
  }

  /** Runs the routine if this device can. A failure is reported in the status. */
  check(): Promise<void> {
    if (!this.#isAble && !this.#mayMerge) return Promise.resolve()
    this.#checked = this.#revision
    this.#due ??= this.serial.run(async () => {
      this.#due = undefined
      if (this.#mayMerge) await this.#merge().catch((error: Error) => this.#report(error, this.#mayMerge))
      if (this.#isAble) await this.run().catch((error: Error) => this.#report(error))
    })
    return this.#due
  }

  /** Makes this person the first member. The server stores an entry only in a document that exists. */
  startLog(): Promise<void> {
    const bridge = this.#bridge
    return retryConflicts(async () => {
      const exists = bridge.lacksLog || bridge.membership?.head !== undefined
      // The server cannot choose between two seeds that arrive in a document which exists.
      if (!exists) bridge.edits.sendSeed()
      const now = requireOwner(bridge, await (exists ? saved(bridge) : send(bridge)))
      if (now.head) return
      if (!bridge.options.context.person?.startsWith('user:')) await this.#claim()
      await postEntry(bridge, now)
    })
  }

  /** Another device of an owner may be doing the same, and then only one entry is appended. */
  #merge(): Promise<void> {
    const bridge = this.#bridge
    const mayAppend = bridge.carrier.access?.role === 'owner'
    const isWanted = (pinned: Membership) => isHarmless(pinned) && (mayAppend || headsOf(pinned.held.log).length === 1)
    return retryConflicts(() => resolveFork(bridge, isWanted))
  }

  /** The server makes the creator an owner only if the credential names a user. */
  async #claim(): Promise<void> {
    const { keyring, options } = this.#bridge
    const grants = await readGrants(options.context, options.id)
    if (grants.length === 0) await putGrant(options.context, options.id, keyring.identity.who, 'owner')
  }

  /** Appends entries until the key log is in line. The caller must have its turn in `serial`. */
  async run(confirmed?: Confirmation): Promise<void> {
    const bridge = this.#bridge
    let confirmation = confirmed
    if (confirmed) this.#grants.expire()
    if (this.#bridge.lacksLog) await this.startLog()
    // The people all of whose acknowledged edits have arrived.
    let drained: readonly string[] = []
    let isInLine = false
    const step = async (): Promise<void> => {
      const now = requireOwner(bridge, await (confirmation ? send(bridge) : online(bridge)))
      const situation = await this.#situationOf(now, confirmation)
      const { change, stopped } = planMembers(situation)
      if (!stopped.every((who) => drained.includes(who))) {
        // The next entry must list their edits. An empty entry arrives after those, unlike an acknowledgement.
        if (await this.#append(now, {})) drained = stopped
      } else if (change === undefined) {
        this.#review = reviewOf(situation, bridge.keyring.device?.who)
        bridge.changed.emit()
        isInLine = true
      } else if (await this.#append(now, change)) {
        confirmation = undefined
        drained = []
      }
    }
    while (!isInLine) await retryConflicts(step)
  }

  /** Appends an entry, and moves the content to its key. Returns false if the log has grown since it was planned. */
  async #append(planned: Membership, change: MemberChange): Promise<boolean> {
    const bridge = this.#bridge
    const isNew = ({ id }: Member): boolean => !planned.head?.members.some((member) => member.id === id)
    // The purge precedes the entry, so that any device's snapshot for the new member includes it.
    if (change.set?.some((member) => !member.history && isNew(member))) purgeAll(bridge.plaintext.doc)
    const now = requireOwner(bridge, await send(bridge))
    if (now.head !== planned.head) return false
    await postEntry(bridge, now, change)
    await bridge.compact()
    await saved(bridge)
    await bridge.savePin()
    return true
  }

  async #situationOf(membership: Membership, confirmation: Confirmation | undefined): Promise<Situation> {
    // Lists open many documents that nobody else has, and whose status is not shown.
    const isShared = (membership.head?.members.length ?? 0) > 1 || pendingSharesOf(membership).length > 0
    const grants = isShared || confirmation || this.#isWatched ? await this.#grantsOf(membership) : UNKNOWN_GRANTS
    const identities = await readIdentitiesOf(this.#bridge, membership)
    const { limits } = this.#bridge.keyring.options
    return { membership, grants, identities, confirmation, membersMax: limits.membersMax }
  }

  #grantsOf(now: Membership): Promise<Grants> {
    return this.#grants.recent(now).catch((error: Error) => {
      // Keys must be replaced even if the grants cannot be read.
      this.#report(error)
      return UNKNOWN_GRANTS
    })
  }

  /** The document's state already explains the failure of work that no longer applies, such as after a fork. */
  #report(error: Error, stillApplies = this.#isAble): void {
    if (stillApplies) this.#bridge.report(error)
  }

  get #revision(): string {
    const { lacksLog, membership } = this.#bridge
    return [
      lacksLog,
      membership?.needsRenewal,
      membership?.held.log.nodes.length,
      this.#grants.revisionAt(membership),
    ].join()
  }

  get #mayMerge(): boolean {
    return this.#bridge.state === 'forked' && this.#isCurrent
  }

  get #isOwner(): boolean {
    const { state, membership, carrier } = this.#bridge
    const isListed = membership?.head === undefined || membership.self?.role === 'owner'
    return isListed && carrier.access?.role === 'owner' && state === 'ready'
  }

  get #isAble(): boolean {
    return this.#isOwner && this.#isCurrent
  }

  get #isCurrent(): boolean {
    const { isClosed, keyring, passes } = this.#bridge
    return !isClosed && keyring.state === 'ready' && passes.progress.isLive
  }
}
