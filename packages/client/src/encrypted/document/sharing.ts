/** Changes the members of a document: in the key log, which devices enforce, and in the server's roles. */
import type { FieldSpecs } from '@joinery/core'
import { ClientError, quotaError, refuse } from '@joinery/http-client/common'
import { randomBytes } from '@noble/hashes/utils.js'
import { refusedError } from '../../refusals/refused-error.ts'
import { request } from '../../requests/request.ts'
import { deleteGrant, putGrant, readGrants } from '../../sharing/grant-requests.ts'
import { KEYS } from '../content/carrier.ts'
import { toText } from '../crypto/base64url.ts'
import { oneOf, optional, shape } from '../crypto/shapes.ts'
import { hashOfRecord } from '../crypto/signed.ts'
import { digest } from '../crypto/symmetric.ts'
import { fail } from '../errors.ts'
import { advancePin, checkIdentity, continues, lookUp, pinContact } from '../identity/contacts.ts'
import { checkPerson } from '../identity/directory.ts'
import type { Identity } from '../identity/identity-log.ts'
import { pinOf } from '../identity/pins.ts'
import { descendsFrom, headsOf, type Member } from '../keys/key-log.ts'
import { Membership } from '../keys/membership.ts'
import { type MemberChange, type NamedMember, nextKeyEntry } from '../keys/next-entry.ts'
import type { DocumentEncryption, ShareOptions } from '../members/types.ts'
import { retryConflicts } from '../request-failures.ts'
import { Serial } from '../waiting.ts'
import type { Bridge } from './bridge.ts'
import { abandon, mayFollow } from './forks.ts'
import { REASONS } from './status.ts'

const MEMBER_ID_BYTES = 9
const OFFLINE = 'managing members needs a connection'
const isOptions = shape({ role: optional(oneOf('reader', 'writer', 'owner')), history: optional(oneOf(true, false)) })

export class Sharing<S extends FieldSpecs> implements Omit<DocumentEncryption, 'status' | 'subscribe'> {
  /** The identities of members that are no longer the current ones. */
  readonly outdated: Set<string> = new Set()
  readonly #bridge: Bridge<S>
  readonly #path: string
  readonly #serial = new Serial()

  constructor(bridge: Bridge<S>) {
    this.#bridge = bridge
    this.#path = `/docs/${encodeURIComponent(bridge.options.id)}`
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
        return { set: [next], kept: role === 'reader' ? this.#envelopesBy(id) : [] }
      })
      await this.#grant(who, role)
    })
  }

  remove(who: string): Promise<void> {
    return this.#asOwner(who, async () => {
      await this.#stopWriting(who, undefined)
      await this.#append((now) => {
        const id = now.memberNamed(who)?.id
        return id === undefined ? undefined : { remove: [id], kept: this.#envelopesBy(id) }
      })
    })
  }

  async waiting(): Promise<readonly string[]> {
    const { options, keyring, carrier } = this.#bridge
    const membership = await this.#online()
    if (carrier.doc.version().size === 0) return []
    await this.#saved()
    const grants = await readGrants(options.context, options.id)
    const people = grants.map(({ who }) => who).filter((who) => /^(user|node):/.test(who))
    return people.filter((who) => who !== keyring.device?.who && !membership.memberNamed(who))
  }

  async accept({ privateEdits }: Parameters<DocumentEncryption['accept']>[0] = {}): Promise<void> {
    const { inbox, outbox, keyring, carrier } = this.#bridge
    const shown = inbox.decision?.offer
    await this.#online()
    // The invitation may still be on its way.
    await this.#bridge.expect(() => {
      const isEmpty = inbox.state === 'ready' && inbox.envelopes.size === 0 && !this.#bridge.membership?.head
      return !!carrier.refusal || (inbox.state !== 'waiting-for-key' && !isEmpty)
    })
    await this.#online()
    if (inbox.state === 'ready') return
    // Accept what the person has seen, even if the server has sent another log since.
    const { membership, inviter } = shown ?? inbox.decision?.offer ?? this.#refuseState()
    if (inbox.state === 'conflict') {
      const edits = inbox.accepted.filter(({ sender }) => membership.outside.has(sender.epoch))
      if (privateEdits === 'discard') outbox.remove(edits)
      else if (privateEdits !== 'share') fail('ENCRYPTION_STATE', 'pass `privateEdits` to share or discard your edits')
      else if (membership.self?.role === 'reader') fail('ENCRYPTION_STATE', 'a reader cannot share private edits')
      else for (const envelope of edits) outbox.write(envelope.part, [envelope], membership.sealer)
    }
    // A changed identity is accepted for this document only: replacing a pin takes a fingerprint.
    const pin = inviter && pinOf(keyring, inviter.who)
    if (inviter && (!pin || (!pin.isConfirmed && continues(inviter, pin)))) await pinContact(keyring, inviter)
    inbox.trust.follow(membership.head, carrier.doc.incarnation)
    await this.#reread()
  }

  resolveFork(): Promise<void> {
    const { inbox, carrier } = this.#bridge
    return this.#serial.run(async () => {
      const { held, head } = await this.#online()
      if (inbox.state !== 'forked') return
      const heads = headsOf(held.log)
      // Parents come first, so this is the end of the device's branch, even if another branch has abandoned it.
      const tip = [...held.log.nodes, ...heads].findLast((each) => head && descendsFrom(each, head.hash))
      const own = new Membership(held, tip)
      const others = heads.filter((each) => each !== tip)
      if (heads.length > 1 || (tip && !others.every((each) => mayFollow(each, own)))) {
        if (tip === undefined) fail('ENCRYPTION_STATE', 'resolve the fork on a device that had the document before')
        const change = await abandon(others, own, [...inbox.envelopes.values()])
        await this.#post(own, { ...change, set: await this.#renewed(own) })
      } else inbox.trust.follow(tip && heads[0], carrier.doc.incarnation)
      await this.#reread()
      await this.#bridge.compact()
    })
  }

  discardRejected(): Promise<void> {
    const { inbox, outbox } = this.#bridge
    return this.#asOwner(undefined, async () => {
      outbox.remove(
        [...inbox.envelopes.values()].filter(({ verdict }) => verdict === 'invalid' || verdict === 'unauthorized'),
      )
      await this.#saved()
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
      const membership = this.#requireOwner(await this.#online())
      if (who === this.#bridge.keyring.identity.who)
        refuse('CLIENT_ARGUMENT', 'only another owner can change your own role')
      await task(membership)
    })
  }

  #requireOwner(membership: Membership): Membership {
    if (this.#bridge.state !== 'ready') this.#refuseState()
    if (membership.head && membership.self?.role !== 'owner')
      fail('ENCRYPTION_NOT_OWNER', 'you are not an owner of this document')
    return membership
  }

  #refuseState(): never {
    return fail('ENCRYPTION_STATE', REASONS[this.#bridge.state] ?? 'the document is not loaded')
  }

  /** Appends the entry that `plan` derives from the latest log, and then moves the content to its key. */
  async #append(
    plan: (now: Membership) => MemberChange | undefined | Promise<MemberChange | undefined>,
  ): Promise<void> {
    await retryConflicts(async () => {
      const now = this.#requireOwner(await this.#send())
      const change = await plan(now)
      if (change !== undefined) await this.#post(now, change)
    })
    await this.#bridge.compact()
    await this.#saved()
    await this.#bridge.savePin()
  }

  async #post(now: Membership, change: MemberChange): Promise<void> {
    const { keyring, options, carrier } = this.#bridge
    const founder = now.head
      ? undefined
      : memberOf(keyring.identity, { id: newMemberId(), role: 'owner', history: true })
    const self = founder ?? now.self
    const pair = self?.role === 'owner' && now.pairOf(self)
    if (!pair) fail('ENCRYPTION_NOT_OWNER', 'you are not an owner of this document')
    const set = [...(founder ? [founder] : []), ...(change.set ?? [])]
    const entry = await nextKeyEntry(now, { ...change, set }, { id: self.id, pair })
    const [previous, hash] = [now.head?.hash ?? '', hashOfRecord(entry)]
    await request(options.context, 'POST', `${this.#path}/keys`, { previous, hash, entry })
    await this.#online(() => carrier.doc.root[KEYS].has(`${previous}.${hash}`))
  }

  /** Sends local edits, and creates the document on the server if it is new. */
  async #send(): Promise<Membership> {
    await this.#bridge.flush()
    this.#bridge.outbox.touch()
    return this.#saved()
  }

  /** Like `doc.saved()`, but rejects when the connection is lost or a quota is exhausted. */
  async #saved(): Promise<Membership> {
    const { carrier } = this.#bridge
    let failure: Error | undefined
    await this.#bridge.waitFor(carrier.saved(), () => {
      if (this.#bridge.isOffline) failure = new ClientError('CLIENT_OFFLINE', OFFLINE)
      else if (carrier.held) failure = quotaError(carrier.held)
      return failure !== undefined
    })
    if (failure) throw failure
    return this.#online()
  }

  /** Waits until the document is live and `condition` holds. Rejects if the device is offline or has no access. */
  async #online(condition: () => boolean = () => true): Promise<Membership> {
    const bridge = this.#bridge
    const { carrier } = bridge
    const isOffline = (): boolean => bridge.isOffline
    // A role may just have been granted.
    const isDenied = carrier.contact === 'refused' || carrier.access?.role === 'none'
    if (isDenied && !isOffline() && !bridge.isClosed) await bridge.waitFor(carrier.retry(), isOffline)
    await bridge.until(() => isOffline() || !!carrier.refusal || (carrier.isLive && condition()))
    if (bridge.isClosed) refuse('CLIENT_CLOSED', 'the document was closed')
    if (isOffline()) refuse('CLIENT_OFFLINE', OFFLINE)
    if (carrier.refusal) throw refusedError(carrier.refusal)
    await bridge.read()
    return bridge.membership ?? this.#refuseState()
  }

  async #reread(): Promise<void> {
    this.#bridge.inbox.invalidate()
    await this.#bridge.read()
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

  #envelopesBy(member: string): string[] {
    return this.#bridge.inbox.accepted.filter(({ sender }) => sender.member === member).map(({ text }) => digest(text))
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

function newMemberId(): string {
  return toText(randomBytes(MEMBER_ID_BYTES))
}

function memberOf(
  { who, root, key }: Identity,
  { id, role, history }: Pick<Member, 'id' | 'role' | 'history'>,
): NamedMember {
  return { id, role, history, who, identity: root, sign: key.sign, kem: key.kem }
}
