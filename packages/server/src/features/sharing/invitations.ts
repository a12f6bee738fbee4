/**
 * An invitation lets the holder of its token claim a role in a document until it expires or is used up. Invitations are
 * stored with the document's grants, so two concurrent requests cannot both redeem a single-use invitation.
 */
import { createHash, timingSafeEqual } from 'node:crypto'
import { readHeads } from '@joinery/storage/archive'
import { type DocumentHead, strongestRole } from '@joinery/sync'
import { entryOf } from '../../api/entries.ts'
import { entryBy, type PermissionEvent } from '../../audit/audit.ts'
import { grantsOf, invitationsOf, stateOf, suspendedOf } from '../../documents/attributes.ts'
import type { ExistingDocument, LoadedDocument } from '../../documents/loaded-document.ts'
import type { Outcome } from '../../documents/outcome.ts'
import { requireExisting } from '../../documents/since.ts'
import { ServerError } from '../../errors.ts'
import { matchesPattern } from '../../permissions/document-pattern.ts'
import { grantedTo, type Invitation, NO_GRANTS } from '../../permissions/grant.ts'
import { hasOwningMaker, makerOf, type Setting, withSuspended } from '../../permissions/invitation-maker.ts'
import { denial } from '../../permissions/permission.ts'
import { requireNone } from '../../permissions/require.ts'
import type { TenantRule } from '../../permissions/tenant-rules.ts'
import { EVERYBODY, ownNameOf } from '../../permissions/who.ts'
import { granting, reading } from '../../policy/requests.ts'
import type { Caller, DocumentState, Operation } from '../../types.ts'
import { isBarred } from './barring.ts'
import { type GrantEditorOptions, withGrant, withinLimit, withoutSuspended } from './grants.ts'
import type { DocumentInvitations, GrantAnswer, InvitationRequest, InvitationsAnswer, NewInvitation } from './types.ts'

export interface InvitationEditorOptions extends GrantEditorOptions {
  /** Returns 128 random bits as a string. */
  readonly newSecret: () => string
}

const INVITATIONS_MAX = 100
const ID_UNITS = 8

interface Changed extends Pick<Outcome<never>, 'access' | 'invitations' | 'suspended' | 'isRevocation'> {
  readonly op: Operation
  /** The audit event. Absent if the caller has already recorded one. */
  readonly event?: PermissionEvent
}

export class InvitationEditor implements DocumentInvitations {
  readonly #options: InvitationEditorOptions

  constructor(options: InvitationEditorOptions) {
    this.#options = options
  }

  async list(caller: Caller, id: string): Promise<InvitationsAnswer> {
    await this.#options.gate.require(reading(caller, id, 'http'))
    return this.#options.reader.read(caller, id, async (existing) => {
      this.#requireOwner(caller, existing)
      const open = this.#open(existing)
      return {
        ...stateOf(existing.head, this.#storeId),
        invitations: open.map(({ hash: _, maker: _maker, barred: _barred, ...shown }) => shown),
      }
    })
  }

  async create(caller: Caller, id: string, request: InvitationRequest): Promise<NewInvitation> {
    const { role, uses, expiresIn } = request
    const { gate, nowMs, newSecret } = this.#options
    const { type } = await this.list(caller, id)
    await gate.require(granting(caller, id, { type, who: EVERYBODY, role }))
    const by = ownNameOf(caller)
    const name = newSecret().slice(0, ID_UNITS)
    const token = `${name}.${newSecret()}`
    const expiresAt = new Date(nowMs() + expiresIn * 1000).toISOString()
    const invitation = { id: name, role, uses, expiresAt }
    const state = await this.#change(caller, id, (existing) => {
      this.#requireOwner(caller, existing)
      const open = this.#open(existing)
      if (open.length >= INVITATIONS_MAX) {
        throw new ServerError('LIMIT_EXCEEDED', `a document can have at most ${INVITATIONS_MAX} open invitations`)
      }
      const maker = makerOf(caller, this.#setting(existing.head))
      const invitations = [...open, { ...invitation, hash: hashOf(token), by, maker }]
      const event = { event: 'invitation', document: id, invitation } as const
      return { invitations, event, op: { type: 'invitation', id: name, role, by: by ?? null } }
    })
    return { ...state, invitation: { ...invitation, ...(by !== undefined && { by }) }, token }
  }

  async revoke(caller: Caller, id: string, invitation: string): Promise<DocumentState> {
    const { type } = await this.list(caller, id)
    await this.#options.gate.require(granting(caller, id, { type, who: EVERYBODY, role: 'none' }))
    return this.#change(caller, id, (existing) => {
      this.#requireOwner(caller, existing)
      // If given a whole token, keep only the leading id. The secret must not reach the history or the audit log.
      return this.#without(caller, existing, invitation.replace(/\..*/s, ''))
    })
  }

  /** After a rule change, removes the invitations of former owners, so that restoring the rule cannot revive them. */
  async removeOrphaned(caller: Caller, rule: TenantRule): Promise<void> {
    for await (const head of readHeads(this.#options.store, { tenant: caller.tenant })) {
      if (head.deleted) continue
      const ended = matchesPattern(rule.documents, head.key.id) ? rule : undefined
      const orphaned = invitationsOf(head).filter((other) => !hasOwningMaker(other, this.#setting(head), ended))
      for (const { id } of orphaned) await this.#change(caller, head.key.id, (now) => this.#without(caller, now, id))
    }
  }

  #without(caller: Caller, existing: ExistingDocument, id: string): Changed {
    return {
      invitations: this.#open(existing).filter((other) => other.id !== id),
      op: { type: 'invitation', id, role: 'none', by: ownNameOf(caller) ?? null },
      event: { event: 'invitation removed', document: existing.head.key.id, invitation: { id } },
      isRevocation: true,
    }
  }

  /** Grants the invitation's role. If the caller already has an equal or higher grant, no use is consumed. */
  async accept(caller: Caller, id: string, token: string): Promise<GrantAnswer> {
    const who = ownNameOf(caller)
    if (who === undefined) throw new ServerError('PERMISSION_DENIED', 'only a signed-in user can accept an invitation')
    let accepted: Pick<GrantAnswer, 'role'> | undefined
    const state = await this.#change(caller, id, (existing) => {
      accepted = undefined
      const open = this.#open(existing)
      const invitation = open.find(({ hash }) => isHashOf(hash, token)) ?? invalid()
      if (suspendedOf(existing.head) !== undefined) {
        throw new ServerError(
          'PERMISSION_DENIED',
          'the document was closed after a restore from a backup: an operator must reopen it',
          { words: CLOSED },
        )
      }
      // If the caller created the invitation, recheck their ownership: their credential may have lost a group or role.
      if (invitation.by === who && this.#denial(caller, existing) !== undefined) {
        return this.#without(caller, existing, invitation.id)
      }
      const before = grantsOf(existing.head) ?? NO_GRANTS
      const held = invitation.by === who ? grantedTo(before, who) : (before[who] ?? 'none')
      const role = strongestRole([held, invitation.role])
      accepted = { role }
      if (role === held) return undefined
      if (isBarred(invitation, who)) invalid()
      const rest = open.flatMap((other) => (other === invitation ? usedOnce(other) : [other]))
      const op = { type: 'access', who, role, by: invitation.by ?? null, invitation: invitation.id }
      const event = { event: 'grant', document: id, who, role } as const
      // An invitation only adds, so a grant that depends on a rule stays beside it.
      const access = withinLimit({ ...before, [who]: role })
      return { access, invitations: rest, event, op }
    })
    return { ...state, who, role: (accepted ?? invalid()).role }
  }

  /** Removes a person's role and the invitations they created. */
  async remove(caller: Caller, id: string, who: string): Promise<void> {
    await this.#change(caller, id, (existing) => {
      this.#requireOwner(caller, existing)
      const before = grantsOf(existing.head)
      const access = before && withGrant(before, { who, role: 'none' })
      const invitations = invitationsOf(existing.head).filter(({ by }) => by !== who)
      const op = { type: 'access', who, role: 'none', by: ownNameOf(caller) ?? null }
      return { access, invitations, ...withoutSuspended(existing.head, { who, role: 'none' }), op }
    })
  }

  /** Commits the update that `change` computes. `change` returns undefined if there is nothing to store. */
  async #change(
    caller: Caller,
    id: string,
    change: (existing: ExistingDocument) => Changed | undefined,
  ): Promise<DocumentState> {
    const { committer, nowMs, limits } = this.#options
    const again = async (before: DocumentState): Promise<DocumentState> => before
    const write = async (loaded: LoadedDocument | undefined): Promise<Outcome<DocumentState>> => {
      const existing = loaded?.doc === undefined ? invalid() : requireExisting(loaded, id, this.#storeId)
      const { head, doc } = existing
      const { type } = stateOf(head, this.#storeId)
      const changed = change(existing)
      const answer = (next: typeof head): DocumentState => stateOf(next, this.#storeId)
      if (changed === undefined) return { doc, type, entries: [], answer }
      const { op, event, ...attributes } = changed
      const audit = event && entryBy(caller, event)
      const moment = { nowMs: nowMs(), driftMsMax: limits.clockDriftMsMax }
      const entry = entryOf(caller, doc, op, moment, () => op.type === 'access' && this.#options.hooks.withGrant(doc))
      return { doc, type, entries: [entry], ...attributes, audit, answer }
    }
    return committer.commitRequest({ caller, id, idempotency: undefined, again }, write)
  }

  #open({ head }: ExistingDocument): readonly Invitation[] {
    const now = new Date(this.#options.nowMs()).toISOString()
    const setting = this.#setting(head)
    return invitationsOf(head).filter((invitation) => invitation.expiresAt > now && hasOwningMaker(invitation, setting))
  }

  #setting(head: DocumentHead): Setting {
    const { permissions, keys } = this.#options
    const grants = withSuspended(grantsOf(head), suspendedOf(head))
    return { permissions, keys, tenant: head.key.tenant, document: head.key.id, grants }
  }

  #requireOwner(caller: Caller, existing: ExistingDocument): void {
    requireNone(this.#denial(caller, existing))
  }

  #denial(caller: Caller, { head }: ExistingDocument): string | undefined {
    return denial(this.#options.permissions.of(caller, head.key.id, grantsOf(head)), 'owner')
  }

  get #storeId(): string {
    return this.#options.store.identity.storeId
  }
}

const CLOSED = { title: 'The invitation cannot be used yet', advice: 'Ask an owner to reopen the document.' }
const EXPIRED = { title: 'The invitation cannot be used', advice: 'Ask for a new one.' }

/** Throws the same error for a bad token and a missing document, so that callers cannot probe for documents. */
function invalid(): never {
  throw new ServerError('PERMISSION_DENIED', 'there is no such invitation, or it has expired or been used', {
    words: EXPIRED,
  })
}

function usedOnce(invitation: Invitation): readonly Invitation[] {
  return invitation.uses === 1 ? [] : [{ ...invitation, uses: invitation.uses - 1 }]
}

const hashOf = (token: string): string => createHash('sha256').update(token).digest('hex')

const isHashOf = (hash: string, token: string): boolean =>
  timingSafeEqual(Buffer.from(hash, 'hex'), Buffer.from(hashOf(token), 'hex'))
