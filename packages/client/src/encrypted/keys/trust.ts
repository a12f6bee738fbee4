/**
 * Decides which key log a device follows. A valid log proves little by itself, because anybody, including the server,
 * can start one and name this person as a member. So the device pins the last entry that it has accepted.
 */

import { ClientError } from '@joinery/http-client/common'
import { fingerprintOf } from '../crypto/codes.ts'
import type { Identity } from '../identity/identity-log.ts'
import type { Keyring } from '../identity/keyring.ts'
import { continues, pinOf } from '../identity/pins.ts'
import type { Contact, EncryptionState } from '../types.ts'
import type { HeldKeys } from './document-keys.ts'
import { isEndorsed } from './endorsement.ts'
import { chainOf, descendsFrom, headsOf, type LogNode } from './key-log.ts'
import { Membership } from './membership.ts'
import { pendingSharesOf } from './pending-shares.ts'
import { type Takeover, unconfirmedTakeover } from './takeover.ts'

interface Pin {
  readonly incarnation: string
  readonly first: string
  readonly head: string
}

export interface Decision {
  readonly state: EncryptionState
  readonly membership: Membership
  /** Whether a conflict is to begin once the device has no unsent edits. */
  readonly isPostponed?: boolean
  /** The log that the person has yet to accept, and who added them to it. */
  readonly offer?: {
    readonly membership: Membership
    readonly inviter: Identity | undefined
    readonly takeover: Takeover | undefined
  }
}

/** The person's derived epochs that have envelopes. */
interface WrittenEpochs {
  /** Content that the server has stored never moves into a log by itself. */
  readonly stored: readonly string[]
  /** The device's unsent edits move into a log that it has followed before, or that the person has signed. */
  readonly unsent: readonly string[]
  /** Whether the device has unsent edits of any epoch. */
  readonly isSending: boolean
}

export function contactOf({ who, root }: Identity): Contact {
  return { who, fingerprint: fingerprintOf(root) }
}

export class Trust {
  readonly #keyring: Keyring
  readonly #record: string
  #pin: Pin | undefined
  #stored: Pin | undefined
  readonly #privateRecord: string
  /** Whether this device has seen private edits. The server could delete them to have a log accepted silently. */
  #wasPrivate = false
  #isPrivateStored = false

  constructor(keyring: Keyring, document: string) {
    this.#keyring = keyring
    this.#record = `log/${document}`
    this.#privateRecord = `private/${document}`
  }

  async decide(held: HeldKeys, incarnation: string, written: WrittenEpochs): Promise<Decision> {
    if (held.pairs.length === 0) return { state: 'locked', membership: new Membership(held, undefined) }
    await this.#load()
    const { nodes } = held.log
    const pin = this.#pin
    // A document that was deleted and created again has neither the incarnation nor the log of the pin.
    const isPinned =
      pin !== undefined && (pin.incarnation === incarnation || nodes.some(({ hash }) => hash === pin.first))
    const [head, rival] = headsOf(held.log)
    const membership = new Membership(held, head)
    const isStoredPrivately = written.stored.some((epoch) => !head || membership.outside.has(epoch))
    const hasDrafts = written.unsent.some((epoch) => membership.outside.has(epoch))
    // A conflict hides the content of the log, without which the device can neither convert nor show a refused edit.
    const isPostponed = isStoredPrivately && isPinned && written.isSending
    const hasPrivateEdits = (isStoredPrivately && !isPostponed) || (hasDrafts && membership.self?.role === 'reader')
    this.#wasPrivate ||= isStoredPrivately || this.#isPrivateStored
    if (rival !== undefined || (isPinned && !(head && descendsFrom(head, pin.head)))) {
      return {
        state: 'forked',
        membership: new Membership(
          held,
          nodes.find(({ hash }) => hash === pin?.head),
        ),
      }
    }
    const takeover = unconfirmedTakeover(membership, isPinned ? pin.head : undefined)
    const alone = isPinned ? doubtfullyShared(membership, pin.head) : undefined
    if (alone && !hasPrivateEdits && !(await this.#hasOnlyContacts(membership)))
      return { state: 'invited', membership: alone, offer: { membership, inviter: undefined, takeover } }
    if (takeover && isPinned && !hasPrivateEdits) {
      this.follow(takeover.before.head, incarnation)
      const offer = { membership, inviter: undefined, takeover }
      return { state: 'invited', membership: takeover.before, offer }
    }
    if (head && (hasPrivateEdits || takeover || !(isPinned || this.#hasSigned(membership, hasDrafts)))) {
      const unshared = new Membership(held, undefined)
      if (!membership.sealer) return { state: 'waiting-for-key', membership: unshared }
      const offer = { membership, inviter: await this.#inviterIn(membership), takeover }
      if (hasPrivateEdits || hasDrafts || takeover || !this.#accepts(offer.inviter, held.document))
        return { state: hasPrivateEdits || hasDrafts ? 'conflict' : 'invited', membership: unshared, offer }
    }
    if (head) this.follow(head, incarnation)
    return { state: membership.sealer ? 'ready' : 'waiting-for-key', membership, isPostponed }
  }

  /** Called when the server has stored edits outside a log. Returns whether that is news. */
  notePrivate(): boolean {
    const isNews = !this.#wasPrivate
    this.#wasPrivate = true
    return isNews
  }

  /** Pins an entry in memory. Without one, the device forgets which log it followed. */
  follow(head: LogNode | undefined, incarnation: string): void {
    if (head?.hash === this.#pin?.head && incarnation === this.#pin?.incarnation) return
    this.#pin = head && { incarnation, first: chainOf(head)[0]?.hash ?? '', head: head.hash }
  }

  /** @param written resolves when the pinned entry is stored. Otherwise a crash would look like a rollback. */
  async save(written: () => Promise<void>): Promise<void> {
    const pin = this.#pin
    if (this.#wasPrivate && !this.#isPrivateStored && !pin) {
      await this.#keyring.device?.vault.write(this.#privateRecord, true)
      this.#isPrivateStored = true
    }
    if (pin === this.#stored) return
    await written()
    await this.#keyring.device?.vault.write(this.#record, pin)
    this.#stored = pin
  }

  /** Reads the pin until there is one, because another tab may accept an invitation. */
  async #load(): Promise<void> {
    if (this.#pin ?? this.#stored) return
    this.#stored = await this.#keyring.device?.vault.read<Pin>(this.#record)
    this.#pin ??= this.#stored
    this.#isPrivateStored ||= (await this.#keyring.device?.vault.read(this.#privateRecord)) === true
  }

  /** Whether a log that is not pinned replaces a private document, or a log that this device knew. */
  get #isReplacement(): boolean {
    return this.#wasPrivate || (this.#pin ?? this.#stored) !== undefined
  }

  /**
   * Whether the person has signed the log. Replacing another log, or revealing drafts to other people, takes the
   * current key, which no removed device has.
   */
  #hasSigned(membership: Membership, hasDrafts: boolean): boolean {
    const needsCurrentKey = this.#isReplacement || (hasDrafts && isShared(membership))
    // Only the first signature counts, because devices renew keys without asking.
    const [pair] = membership.chain.flatMap(({ signer }) => membership.pairOf(signer) ?? [])
    return pair !== undefined && (!needsCurrentKey || pair === membership.held.pairs.at(-1))
  }

  async #inviterIn(membership: Membership): Promise<Identity | undefined> {
    const { chain, names } = membership
    // Any owner who has signed an entry since then vouches for the whole log. The first one that is known is named.
    const joined = chain.findLastIndex(({ parent }) => !parent?.members.some((member) => membership.pairOf(member)))
    for (const { signer } of chain.slice(joined)) {
      const who = !membership.pairOf(signer) && names.get(signer.id)
      const identity = (who ? await this.#identitiesOf(who) : []).find((each) => continues(each, signer))
      if (identity !== undefined) return identity
    }
    return undefined
  }

  /** Whether the person owns the document, and all other members are contacts, which a removed device cannot add. */
  async #hasOnlyContacts(membership: Membership): Promise<boolean> {
    const { head, self, names } = membership
    if (self?.role !== 'owner' || pendingSharesOf(membership).length > 0) return false
    for (const member of head?.members.filter((each) => each !== self) ?? []) {
      const pin = pinOf(this.#keyring, names.get(member.id) ?? '')
      const identity = pin?.isConfirmed ? (await this.#identitiesOf(pin.who)).at(-1) : undefined
      const hasKeys = identity?.key.sign === member.sign && identity.key.kem === member.kem
      if (!hasKeys || !continues(identity, pin)) return false
    }
    return true
  }

  async #identitiesOf(who: string): Promise<readonly Identity[]> {
    try {
      return (await this.#keyring.directory.read(who)).identities
    } catch (error) {
      // The name may be invalid, or the server unavailable. The inviter shows as unverified until the next check.
      if (error instanceof ClientError) return []
      throw error
    }
  }

  #accepts(inviter: Identity | undefined, document: string): boolean {
    if (inviter === undefined || this.#isReplacement) return false
    const known = pinOf(this.#keyring, inviter.who)
    if (known && !continues(inviter, known)) return false
    return known?.isConfirmed || this.#keyring.options.acceptFrom?.(contactOf(inviter), document) === true
  }
}

const isShared = (membership: Membership): boolean =>
  membership.head?.members.length !== 1 || pendingSharesOf(membership).length > 0

/** Returns the pinned membership if the person was alone in it, and a removed device may have shared the document. */
function doubtfullyShared(now: Membership, pinned: string): Membership | undefined {
  const { chain, held } = now
  const at = chain.findIndex(({ hash }) => hash === pinned)
  if (chain[at]?.members.length !== 1 || chain[at] === now.head || !isShared(now)) return undefined
  const before = new Membership(held, chain[at])
  const wasAlone = before.self !== undefined && !isShared(before)
  return !wasAlone || chain.slice(at + 1).some((node) => isEndorsed(held, node)) ? undefined : before
}
