/** Authentication within one tenant's object. Unlike a server on loopback, it is never open. */
import { timingSafeEqual } from 'node:crypto'
import type { Access } from '../access/access.ts'
import { accessByKey } from '../access/by-key.ts'
import { ServerError } from '../errors.ts'
import type { KeyRing } from '../keys.ts'
import { sha256 } from '../sha256.ts'

/** The key id that the policy sees for the admin key. No stored key has this id. */
const ADMIN = 'admin'
const MISMATCH = { title: 'The URL belongs to another tenant', advice: 'Use the URL /sync/TENANT of your tenant.' }

export function isAdminKey(sent: string | undefined, adminKey: string | undefined): boolean {
  if (!sent || !adminKey) return false
  return timingSafeEqual(Buffer.from(sha256('hex', sent)), Buffer.from(sha256('hex', adminKey)))
}

/** Requires an API key, even before the first one is created. */
export function keysRequired(keys: KeyRing): Access {
  const byKey = accessByKey(keys)
  return {
    ...byKey,
    isOpen: () => false,
    admit(claim, sender) {
      if (keys.required()) return byKey.admit(claim, sender)
      throw new ServerError('UNAUTHENTICATED', claim.key ? 'the API key is not valid' : 'the API key is missing')
    },
  }
}

interface TenantAccessOptions {
  readonly tenant: string
  readonly adminKey: string | undefined
  /** Runs for each authenticated client, and may throw to refuse it. */
  readonly onAdmitted: () => void
}

/** Refuses clients of other tenants, and accepts the admin key. */
export function tenantAccess(access: Access, { tenant, adminKey, onAdmitted }: TenantAccessOptions): Access {
  return {
    ...access,
    async admit(claim, sender) {
      if (claim.tenant !== tenant) {
        const detail = `the URL names tenant ${JSON.stringify(tenant)}, but the client names ${JSON.stringify(claim.tenant)}`
        throw new ServerError('FORBIDDEN', detail, { words: MISMATCH })
      }
      const isAdmin = isAdminKey(claim.key ?? claim.bearer, adminKey)
      const admitted = isAdmin ? { tenant, key: ADMIN } : await access.admit(claim, sender)
      onAdmitted()
      return admitted
    },
    admits: (key) => key === ADMIN || access.admits(key),
  }
}
