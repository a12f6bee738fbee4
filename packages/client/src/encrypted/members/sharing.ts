/** Changes the members of a document: in the key log, which devices enforce, and in the server's roles. */
import type { FieldSpecs } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import { deleteGrant, putGrant, readGrants } from '../../sharing/grant-requests.ts'
import { oneOf, optional, shape } from '../crypto/shapes.ts'
import type { Bridge } from '../document/bridge.ts'
import { REASONS } from '../document/status.ts'
import { fail } from '../errors.ts'
import { advancePin, checkIdentity, continues, lookUp, pinContact } from '../identity/contacts.ts'
import { checkPerson } from '../identity/directory.ts'
import { pinOf } from '../identity/pins.ts'
import { descendsFrom, headsOf, type Member } from '../keys/key-log.ts'
import { Membership } from '../keys/membership.ts'
import type { MemberChange, NamedMember } from '../keys/next-entry.ts'
import { retryConflicts } from '../request-failures.ts'
import { Serial } from '../waiting.ts'
import { accept } from './accept.ts'
import { online, refuseState, reread, saved, send } from './connection.ts'
import { abandon, mayFollow } from './forks.ts'
import { memberOf, newMemberId, postEntry } from './post-entry.ts'
import type { DocumentEncryption, ShareOptions } from './types.ts'

const isOptions = shape({ role: optional(oneOf('reader', 'writer', 'owner')), history: optional(oneOf(true, false)) })

export class Sharing<S extends FieldSpecs> implements Omit<DocumentEncryption, 'status' | 'subscribe'> {
  /** The identities of members that are no longer the current ones. */
  readonly outdated: Set<string> = new Set()
  readonly #bridge: Bridge<S>
  readonly #serial = new Serial()

  constructor(bridge: Bridge<S>) {
    this.#bridge = bridge
  }

  share(who: string, options: ShareOptions = {}): Promise<void> {
    const { role: wanted, history, fingerprint } = checkOptions(options)
    const { keyring, compactor } = this.#bridge
    return this.#asOwner(who, async (before) => {
      const known = before.memberNamed(who)
      const role = wanted ?? known?.role ?? 'writer'
      const { membersMax } = keyring.options.limits
      if (!known && (before.head?.members.length ?? 1) >= membersMax)
        refuse('CLIENT_ARGUMENT', `a document can have ${membersMax} members`)
      if (history === false && !compactor.snapshot()) fail('ENCRYPTION_STATE', `${REASONS.unsupported}`)
      const identity = await lookUp(keyring, who)
      const pin = pinOf(keyring, who)
      checkIdentity(identity, pin, fingerprint)
      if (!pin?.isConfirmed || known?.identity === identity.root) checkIdentity(identity, known, fingerprint)
      await pinContact(keyring, identity)
      if (known && role === 'reader') await this.#stopWriting(who, role)
      await this.#append((now) => {
        const present = now.memberNamed(who)
        // Somebody who returns gets their former id, which makes their unsent edits valid again.
        const id = present?.id ?? now.idOf(who) ?? newMemberId()
        const next = memberOf(identity, { id, role, history: present?.history || (history ?? !present) })
        if (present?.role === role && present.sign === next.sign && present.history === next.history) return undefined
        return { set: [next] }
      })
      await this.#grant(who, role)
    })
  }

  remove(who: string): Promise<void> {
    return this.#asOwner(who, async () => {
      await this.#stopWriting(who, undefined)
      await this.#append((now) => {
        const id = now.memberNamed(who)?.id
        return id === undefined ? undefined : { remove: [id] }
      })
    })
  }

  async waiting(): Promise<readonly string[]> {
    const { options, keyring, carrier } = this.#bridge
    const membership = await online(this.#bridge)
    if (carrier.doc.version().size === 0) return []
    await saved(this.#bridge)
    const grants = await readGrants(options.context, options.id)
    const people = grants.map(({ who }) => who).filter((who) => /^(user|node):/.test(who))
    return people.filter((who) => who !== keyring.device?.who && !membership.memberNamed(who))
  }

  accept(options?: Parameters<DocumentEncryption['accept']>[0]): Promise<void> {
    return accept(this.#bridge, options)
  }

  resolveFork(): Promise<void> {
    const { inbox, carrier } = this.#bridge
    return this.#serial.run(async () => {
      const { held, head } = await online(this.#bridge)
      if (inbox.state !== 'forked') return
      const heads = headsOf(held.log)
      // Parents come first, so this is the end of the device's branch, even if another branch has abandoned it.
      const tip = [...held.log.nodes, ...heads].findLast((each) => head && descendsFrom(each, head.hash))
      const own = new Membership(held, tip)
      const others = heads.filter((each) => each !== tip)
      if (heads.length > 1 || (tip && !others.every((each) => mayFollow(each, own)))) {
        if (tip === undefined) fail('ENCRYPTION_STATE', 'resolve the fork on a device that had the document before')
        const change = await abandon(others, own, [...inbox.envelopes.values()])
        await postEntry(this.#bridge, own, { ...change, set: await this.#renewed(own) })
      } else inbox.trust.follow(tip && heads[0], carrier.doc.incarnation)
      await reread(this.#bridge)
      await this.#bridge.compact()
    })
  }

  discardRejected(): Promise<void> {
    const { inbox, outbox } = this.#bridge
    return this.#asOwner(undefined, async () => {
      outbox.remove(
        [...inbox.envelopes.values()].filter(({ verdict }) => verdict === 'invalid' || verdict === 'unauthorized'),
      )
      await saved(this.#bridge)
    })
  }

  /** On an owner's device, notes changed identities, and starts an epoch if a member has removed a device. */
  async checkMembers(): Promise<void> {
    const { state, membership, keyring, carrier, changed } = this.#bridge
    const isOwner = membership?.self?.role === 'owner' && carrier.access?.role === 'owner'
    if (!isOwner || state !== 'ready' || keyring.state !== 'ready' || !carrier.isLive) return
    const renewed = await this.#renewed(membership)
    changed.emit()
    if (renewed.length === 0) return
    await this.#asOwner(undefined, () =>
      this.#append(async (now) => {
        const set = await this.#renewed(now)
        return set.length > 0 ? { set } : undefined
      }),
    )
  }

  /** Returns the members who have a newer key, with that key. */
  async #renewed({ head, names, self }: Membership): Promise<NamedMember[]> {
    const { keyring } = this.#bridge
    const renewed: NamedMember[] = []
    for (const member of head?.members ?? []) {
      const who = names.get(member.id) ?? ''
      const identity = member === self ? keyring.identity : (await keyring.directory.recent(who)).identities.at(-1)
      if (identity?.root === member.identity) this.outdated.delete(member.identity)
      else this.outdated.add(member.identity)
      const isNewer = identity?.key.sign !== member.sign && (member === self || continues(identity, member))
      if (identity && isNewer && (await advancePin(keyring, identity))) renewed.push(memberOf(identity, member))
    }
    return renewed
  }

  #asOwner(who: string | undefined, task: (membership: Membership) => Promise<void>): Promise<void> {
    return this.#serial.run(async () => {
      if (who !== undefined) checkPerson(who)
      const membership = this.#requireOwner(await online(this.#bridge))
      if (who === this.#bridge.keyring.identity.who)
        refuse('CLIENT_ARGUMENT', 'only another owner can change your own role')
      await task(membership)
    })
  }

  #requireOwner(membership: Membership): Membership {
    if (this.#bridge.state !== 'ready') refuseState(this.#bridge)
    if (membership.head && membership.self?.role !== 'owner')
      fail('ENCRYPTION_NOT_OWNER', 'you are not an owner of this document')
    return membership
  }

  /** Appends the entry that `plan` derives from the latest log, and then moves the content to its key. */
  async #append(
    plan: (now: Membership) => MemberChange | undefined | Promise<MemberChange | undefined>,
  ): Promise<void> {
    await retryConflicts(async () => {
      const now = this.#requireOwner(await send(this.#bridge))
      const change = await plan(now)
      if (change !== undefined) await postEntry(this.#bridge, now, change)
    })
    await this.#bridge.compact()
    await saved(this.#bridge)
    await this.#bridge.savePin()
  }

  /**
   * Lowers a person's role, and waits for all their acknowledged edits, which the next entry must list. An empty entry
   * marks that point, because it arrives after them. An acknowledgement could overtake them.
   */
  async #stopWriting(who: string, role: 'reader' | undefined): Promise<void> {
    await this.#grant(who, role)
    await this.#append((now) => (now.head && now.memberNamed(who)?.role !== 'reader' ? {} : undefined))
  }

  async #grant(who: string, role: Member['role'] | undefined): Promise<void> {
    const { context, id } = this.#bridge.options
    await (role ? putGrant(context, id, who, role) : deleteGrant(context, id, who))
  }
}

/** Ignoring a mistaken option would give a person more than was meant. */
function checkOptions(options: ShareOptions): ShareOptions {
  const isKnown = (name: string): boolean => ['role', 'history', 'fingerprint'].includes(name)
  if (isOptions(options) && Object.keys(options).every(isKnown)) return options
  return refuse(
    'CLIENT_ARGUMENT',
    'expected the options { role: "reader" | "writer" | "owner", history: boolean, fingerprint }',
  )
}
