/** Revokes a person's tokens: either one token, or all issued so far. */
import type { SignOuts } from '../../access/sign-outs.ts'
import type { ServiceParts } from '../../api/assemble.ts'
import { auditedRevocation, entryBy } from '../../audit/audit.ts'
import { ServerError } from '../../errors.ts'
import { requireNone } from '../../permissions/require.ts'
import { ownNameOf } from '../../permissions/who.ts'
import { ruling } from '../../policy/requests.ts'
import type { Caller } from '../../types.ts'
import type { SignedOut } from './people.ts'

export interface SignOutOptions
  extends Pick<ServiceParts, 'permissions' | 'gate' | 'registry' | 'audit' | 'onWarning'> {
  readonly signOuts: SignOuts | undefined
}

/** Revokes the token whose `jti` is `token`, or all of the person's tokens if `token` is undefined. */
export async function signOutPerson(
  { permissions, signOuts, gate, registry, audit, onWarning }: SignOutOptions,
  caller: Caller,
  who: string,
  token: string | undefined,
): Promise<SignedOut> {
  const { tenant } = caller
  if (!who.startsWith('user:')) {
    const detail = `expected user:ID, got ${JSON.stringify(who)}: for a device or program, run "joinery keys revoke"`
    throw new ServerError('ID_INVALID', detail)
  }
  if (who !== ownNameOf(caller)) {
    const isAllowed = permissions.administers(caller)
    requireNone(isAllowed ? undefined : 'signing out another user requires the tenant-wide owner role')
    await gate.require(ruling(caller, { documents: '*', who, role: 'none' }))
  }
  if (signOuts === undefined)
    onWarning?.('the sign-out revoked no token: revocation requires createSyncServer or joinery serve', { who })
  const what = { who, ...(token !== undefined && { token }) }
  const entry = entryBy(caller, { event: 'signed out', ...what })
  const atMs = await auditedRevocation(audit, entry, async () => signOuts?.add({ tenant, who, token }))
  // Wait for the person's pending writes, so that none is stored after the response.
  await registry.settled(tenant)
  return { ...what, time: new Date(atMs ?? 0).toISOString() }
}
