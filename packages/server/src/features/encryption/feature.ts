/** Supports documents that clients encrypt. The server orders their keys, and performs no encryption itself. */
import type { Feature } from '../../feature.ts'
import { announce, checkIncoming, requirePlain } from './fields.ts'
import { StoredIdentities } from './identities.ts'
import { appendKey } from './key-log.ts'
import type { Identities, KeyLogs } from './types.ts'

export const encryptionFeature: Feature<unknown, { identities?: Identities; keyLogs?: KeyLogs }> = {
  attach(parts) {
    const identities = new StoredIdentities(parts)
    return {
      api: { identities, keyLogs: { append: (caller, id, request) => appendKey(parts, caller, id, request) } },
      checkContent: requirePlain,
      beforeApply: checkIncoming,
      withGrant: announce,
      async personalData(tenant, who) {
        const identity = await identities.entriesOf(tenant, who)
        return identity.length === 0 ? {} : { identity }
      },
      erasePerson: (tenant, who) => identities.erase(tenant, who),
    }
  },
}
