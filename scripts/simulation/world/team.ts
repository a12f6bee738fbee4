/** The people of an encrypted document: what they want, and how they answer its states, as the guides tell them to. */
import type { DocumentEncryptionStatus, MemberRole } from '@joinery/client/encrypted'
import type { Features } from '../history.ts'
import { Violation } from '../oracle/judge.ts'
import type { Ledger } from '../oracle/ledger.ts'
import type { Mark, Place } from '../oracle/place.ts'
import type { Device } from './device.ts'
import type { Operator } from './operator.ts'
import type { Page } from './page.ts'
import type { Root } from './schema.ts'

type Task = () => Promise<unknown>

interface Surroundings {
  readonly features: Features
  readonly operator: Operator
  readonly ledger: Ledger
  readonly currentPages: readonly Page[]
  readonly users: readonly string[]
  pagesOf(device: Device): Page[]
  placesOf(root: Root): Place[]
  reopen(page: Page): Promise<void>
  reload(page: Page): Promise<void>
}

export class Team {
  /** The users who are to join without history. */
  readonly withoutHistory = new Set<string>()
  /** Each user's recovery codes, the latest first. */
  readonly codes = new Map<string, readonly string[]>()
  /** The devices that people no longer have. */
  readonly gone = new Set<Device>()
  /** Those of them that were removed from their person's identity, or with their person. */
  readonly removed = new Set<Device>()
  readonly #world: Surroundings

  constructor(world: Surroundings) {
    this.#world = world
  }

  /** Returns the pages of the person's other devices. */
  siblingsOf(device: Device): Page[] {
    return this.#world.currentPages.filter((page) => page.device !== device && page.device.user === device.user)
  }

  /** Starts whatever a page asks of its user. Returns false if there is nothing to do. */
  async attend(page: Page): Promise<boolean> {
    if (page.device.isFormer) return false
    if (page.isBusy) return true
    if (await this.unlock(page)) return true
    const tasks = await page.run(() => [...this.#deviceTasks(page), ...this.#documentTasks(page)])
    if (tasks.length > 0) await page.attempt(...tasks)
    return tasks.length > 0
  }

  /** Has a locked device approved or recovered, or else starts over. Returns false if it is not locked. */
  async unlock(page: Page, prefers: 'approval' | 'code' = 'approval'): Promise<boolean> {
    const { device, keys } = page
    const state = await page.run(() => keys.status.state)
    if (state === 'forked') await page.attempt(() => keys.resetIdentity())
    if (state !== 'locked') return state === 'forked'
    const approver = this.siblingsOf(device).find((each) => each.keys.status.state === 'ready')
    const codes = this.codes.get(device.user) ?? []
    if (approver && (prefers === 'approval' || codes.length === 0)) {
      const request = await page.attempt(() => keys.requestApproval())
      if (request.state === 'done') await approver.attempt(() => approver.keys.approveDevice(request.value))
      return true
    }
    for (const code of codes) {
      const recovery = await page.attempt(() => keys.recover(code))
      if (recovery.state !== 'failed' || recovery.code !== 'ENCRYPTION_WRONG_CODE') return true
    }
    if (!approver) await page.attempt(() => keys.resetIdentity())
    return true
  }

  /**
   * An owner decides about the envelopes of removed members. They can hold edits that no member has salvaged only if
   * the server has lost a removal, and another device is gone or its user is signed out, or the one that is gone has
   * saved them during a revocation.
   */
  async clearRejected(page: Page): Promise<void> {
    const { features, operator } = this.#world
    const { problems } = await page.run(() => page.sharing.status)
    if (!problems.some(({ code }) => code === 'unauthorized')) return
    const wasRevoked = [...this.gone].some(({ user }) => operator.everRevoked.has(user))
    const keeps = operator.hasLostChanges && (this.gone.size > 1 || features.has('signIns') || wasRevoked)
    await (keeps ? this.#keepRejected(page) : page.attempt(() => page.sharing.discardRejected()))
  }

  /** A removed device's edit may show only if this call is what brings it onto the owner's page. */
  async #keepRejected(owner: Page): Promise<void> {
    const { currentPages, ledger } = this.#world
    for (const page of currentPages) {
      const [early] = ledger.forbiddenAmong(await page.run(() => this.#marksIn(page)))
      if (early) throw new Violation('unauthorized', `${page.device.name} shows ${early} before keepRejected()`)
    }
    await owner.attempt(() => owner.sharing.keepRejected().finally(() => ledger.kept(this.#marksIn(owner))))
  }

  #marksIn({ doc }: Page): Mark[] {
    return doc.isReady ? this.#world.placesOf(doc.root).flatMap(({ marks }) => marks) : []
  }

  /**
   * A device does not follow a branch by an owner whom its own has removed. Once an owner confirms that branch, the
   * person signs out, and then sets the device up again.
   */
  async leaveDeadBranch(page: Page, owner: Page): Promise<void> {
    const stateOf = (each: Page) => each.run(() => each.sharing.status.state)
    if (!page.lastFailure.startsWith('ENCRYPTION_NOT_OWNER')) return
    if ((await stateOf(page)) !== 'forked' || (await stateOf(owner)) !== 'ready') return
    const tabs = this.#world.pagesOf(page.device).filter((each) => each !== page)
    for (const tab of tabs) await tab.leave()
    await this.replaceCode(page)
    await page.attempt(() => page.keys.signOut())
    await this.#world.reload(page)
    for (const tab of tabs) await this.#world.reopen(tab)
  }

  async replaceCode(page: Page): Promise<string> {
    const { user } = page.device
    const { state } = await page.attempt(async () => {
      const code = await page.keys.createRecoveryCode()
      this.codes.set(user, [code, ...(this.codes.get(user) ?? [])])
    })
    return state
  }

  /** Has the pages resolve a fork at the same moment. Returns whether all calls succeeded. */
  async resolveTogether(pages: readonly Page[]): Promise<boolean> {
    const waits = []
    for (const page of pages) waits.push(await page.beginAttempt(() => this.#resolveFork(page)))
    for (const wait of waits) if ((await wait()).state !== 'done') return false
    return true
  }

  #deviceTasks({ keys }: Page): Task[] {
    const gone = keys.status.devices.filter(({ name }) => [...this.gone].some((device) => device.name === name))
    return keys.status.state === 'ready' ? gone.map((device) => () => keys.removeDevice(device.id)) : []
  }

  #documentTasks(page: Page): Task[] {
    const { sharing, doc } = page
    const { status } = sharing
    page.lastSeen = JSON.stringify({ keys: page.keys.status.state, ...status, error: status.error?.message })
    if (status.state === 'invited') return [() => sharing.accept()]
    if (status.state === 'conflict') return [() => sharing.accept({ privateEdits: 'share' })]
    if (status.state === 'forked') return [() => this.#resolveFork(page)]
    const mayManage = status.state === 'ready' && doc.status.known && doc.access.role === 'owner'
    return mayManage ? this.#memberTasks(page, status) : []
  }

  #resolveFork({ sharing }: Page): Promise<void> {
    this.#world.ledger.removalsMayBeUndone()
    return sharing.resolveFork()
  }

  #memberTasks(page: Page, { members, waiting, ungranted }: DocumentEncryptionStatus): Task[] {
    const { operator, users, currentPages } = this.#world
    const others = [...new Set([...operator.expelled, ...users])].filter((user) => user !== page.device.user)
    return others.flatMap((user) => {
      const isThem = ({ who }: { who: string }) => who === `user:${user}`
      const [member, role] = [members.find(isThem), operator.roleOf(user)]
      const isPending = waiting.some((each) => isThem(each) && each.needs === 'keys')
      if (role === undefined) return member || isPending ? () => page.sharing.remove(`user:${user}`) : []
      // The server may have lost the identity of a user who has yet to sign in again.
      const isPresent = currentPages.some(({ device }) => device.user === user)
      if (member?.identityChanged && !isPresent) return []
      const lacksGrant = member?.isSuspended || ungranted.some(isThem)
      const isInLine = member ? member.role === role && !member.identityChanged && !lacksGrant : isPending
      return isInLine ? [] : () => this.#share(page, user, role)
    })
  }

  /** People compare fingerprints when they are told that an identity has changed. */
  async #share({ sharing, keys }: Page, user: string, role: MemberRole): Promise<void> {
    const [who, options] = [`user:${user}`, { role, history: !this.withoutHistory.has(user), allowPending: true }]
    if (role === 'owner') this.#world.operator.owners.add(user)
    await sharing.share(who, options).catch(async (error: { code?: string }) => {
      if (error.code !== 'ENCRYPTION_IDENTITY_CHANGED') throw error
      await sharing.share(who, { ...options, fingerprint: await keys.fingerprintOf(who) })
    })
  }
}
