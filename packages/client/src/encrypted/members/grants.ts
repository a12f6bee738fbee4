/**
 * Reads the grants of a document, and decides which of them prove that a member has lost access. A missing grant does
 * not: a restore may have lost it, or a rule or group may replace it.
 */
import { type FieldSpecs, replicaOf } from '@joinery/core'
import { SUCCESSOR_MARK } from '@joinery/core/internal'
import type { Role } from '@joinery/sync'
import { includesRole } from '@joinery/sync/internal/device'
import { documentPath } from '../../requests/document-path.ts'
import { request } from '../../requests/request.ts'
import type { Grant } from '../../sharing/types.ts'
import { referenceTo } from '../content/envelope.ts'
import type { Bridge } from '../document/bridge.ts'
import type { Member } from '../keys/key-log.ts'
import type { Membership } from '../keys/membership.ts'

export interface Grants {
  /** Identifies a period in which the server has lost no grant of the document. Undefined if it may have. */
  readonly period: string | undefined
  /** The granted roles, by name. */
  readonly roles: ReadonlyMap<string, Role>
  /** The highest role that a member can still have, by name, for those whose grant was certainly lowered. */
  readonly lowered: ReadonlyMap<string, Role>
  /** The people whose grant the server has suspended after a restore. */
  readonly suspended: readonly string[]
}

export const UNKNOWN_GRANTS: Grants = { period: undefined, roles: new Map(), lowered: new Map(), suspended: [] }

interface GrantList {
  readonly storeId: string
  readonly grants: readonly Grant[]
  /** Present while the document is closed after a restore. */
  readonly suspended?: readonly Grant[]
}

/** The members whose grants this device has seen, for those whose key log entry does not record it. */
interface Witnessed {
  readonly period: string
  readonly members: readonly string[]
}

export class GrantReader<S extends FieldSpecs> {
  readonly #bridge: Bridge<S>
  #last: { readonly revision: string; readonly grants: Grants } | undefined

  constructor(bridge: Bridge<S>) {
    this.#bridge = bridge
  }

  /** Changes with the grants and the key log, because the server logs each update as a change of its own. */
  revisionAt(now: Membership | undefined): string {
    return [this.#bridge.options.context.session.storeId, now?.head?.hash, ...this.#serverDots].join()
  }

  /** Returns the grants as of `now` or later. Makes no request if nothing has changed since the last one. */
  async recent(now: Membership): Promise<Grants> {
    if (this.#last?.revision === this.revisionAt(now)) return this.#last.grants
    return this.#serverDots.length === 0 ? UNKNOWN_GRANTS : this.#read(now)
  }

  async #read(now: Membership): Promise<Grants> {
    const { context, id } = this.#bridge.options
    const revision = this.revisionAt(now)
    const { storeId, grants: list, suspended } = await request<GrantList>(context, 'GET', `${documentPath(id)}/access`)
    const repairs = this.#serverDots.filter(([actor]) => actor.includes(SUCCESSOR_MARK)).length
    const period = suspended ? undefined : `${storeId}.${repairs}`
    const roles = new Map(list.map(({ who, role }) => [who, role]))
    const lowered = new Map<string, Role>()
    const doubted = period === undefined ? [] : await this.#loweredSince(period, now, roles)
    for (const who of doubted) lowered.set(who, await this.#highestRoleOf(who))
    this.#last = { revision, grants: { period, roles, lowered, suspended: suspended?.map(({ who }) => who) ?? [] } }
    return this.#last.grants
  }

  /** Makes the next reading ask the server, after this device has changed a grant. */
  expire(): void {
    this.#last = undefined
  }

  get #serverDots(): (readonly [string, number])[] {
    return [...this.#bridge.carrier.doc.version().entries()].filter(([actor]) => replicaOf(actor) === 'server')
  }

  /** Returns the other members who lack the grant for their role, unless a restore may have lost it. */
  async #loweredSince(period: string, now: Membership, roles: Grants['roles']): Promise<string[]> {
    const { keyring, options } = this.#bridge
    const others = now.head?.members.filter((member) => member !== now.self) ?? []
    const nameOf = ({ id }: Member): string => now.names.get(id) ?? ''
    const isGranted = (member: Member): boolean => includesRole(roles.get(nameOf(member)) ?? 'none', member.role)
    const unrecorded = others.filter(({ granted }) => granted !== period)
    const [vault, record] = [keyring.device?.vault, `grants/${options.id}`]
    const stored = unrecorded.length > 0 ? await vault?.read<Witnessed>(record) : undefined
    const before = new Set(stored?.period === period ? stored.members : [])
    const witnessed = unrecorded.filter((member) => isGranted(member) || before.has(tenureOf(member, now)))
    const members = witnessed.map((member) => tenureOf(member, now))
    if (members.some((each) => !before.has(each))) await vault?.write(record, { period, members } satisfies Witnessed)
    // Entries of release 0.3 name no period. On a server without sign-in, their founders have no grant either.
    const isUndated = ({ granted }: Member): boolean => granted === undefined && !!options.context.person
    const hadGrant = (member: Member): boolean =>
      member.granted === period || isUndated(member) || witnessed.includes(member)
    return others.filter((member) => hadGrant(member) && !isGranted(member)).map(nameOf)
  }

  /** Asks what grants and rules could give a person in any group. */
  async #highestRoleOf(who: string): Promise<Role> {
    const { context, id } = this.#bridge.options
    const query = `document=${encodeURIComponent(id)}&who=${encodeURIComponent(who)}&action=read&anyGroup=true`
    return (await request<{ readonly role: Role }>(context, 'GET', `/access/explain?${query}`)).role
  }
}

/** Identifies a member together with the entry that gave them their present role. */
function tenureOf(member: Member, { chain }: Membership): string {
  return referenceTo(chain.findLast(({ entry }) => entry.set.includes(member))?.hash ?? '') + member.id
}
