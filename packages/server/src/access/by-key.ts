/** Authentication by the API keys in the store. Until the first key is created, no key is needed. */
import { isLoopbackHost } from '@joinery/http'
import { ServerError } from '../errors.ts'
import type { KeyRing } from '../keys.ts'
import type { Access, Admitted, Claim } from './access.ts'
import type { KeyScope } from './key-record.ts'

export interface KeyAccessOptions {
  /** Accept only local clients until a key exists. For servers that do not control their listening address. */
  readonly onlyLocal?: boolean
}

export function accessByKey(keys: KeyRing, { onlyLocal = false }: KeyAccessOptions = {}): Access {
  return {
    isOpen: () => !keys.required(),
    cookies: false,
    admit(claim, { remoteAddress }) {
      const admitted = checked(claim, keys)
      if (onlyLocal && admitted.key === undefined && !isLocal(remoteAddress)) {
        throw new ServerError('UNAUTHENTICATED', 'without API keys, only clients on this machine have access', {
          words: REMOTE,
        })
      }
      return admitted
    },
    admits: (key) => keys.admits(key),
    watch: (onChange) => keys.watch(onChange),
  }
}

const REMOTE = {
  title: 'The server has no way to authenticate remote clients',
  advice: 'Pass `authenticate` to createSyncServer, or create API keys in its store.',
}

function checked({ tenant, node, key }: Claim, keys: KeyRing): Admitted {
  if (tenant === undefined) throw new ServerError('HEADER_MISSING', 'the header X-Tenant-ID is missing')
  const verdict = keys.check(key, tenant)
  switch (verdict.verdict) {
    case 'unknown':
      throw new ServerError('UNAUTHENTICATED', key ? 'the API key is not valid' : 'the API key is missing')
    case 'foreign':
      throw new ServerError('FORBIDDEN', `the API key does not belong to tenant ${JSON.stringify(tenant)}`)
    case 'granted':
      return { tenant, key: verdict.id, ...scoped(node, verdict.scope) }
    case 'open':
      return { tenant }
  }
}

/** Converts a key's scope to identity fields. Throws `FORBIDDEN` if the key belongs to another device. */
function scoped(claimed: string | undefined, { node, role, documents }: KeyScope = {}): Partial<Admitted> {
  if (node !== undefined && claimed !== undefined && claimed !== node) {
    throw new ServerError('FORBIDDEN', `the API key belongs to node ${JSON.stringify(node)}, not the requesting node`)
  }
  return {
    ...(node !== undefined && { node, subject: `node:${node}` }),
    ...(role !== undefined && { role }),
    ...(documents !== undefined && { documents }),
  }
}

/** Node reports IPv4 addresses in IPv6 form on dual-stack sockets. */
function isLocal(address: string | undefined): boolean {
  return address !== undefined && isLoopbackHost(address.replace(/^::ffff:/, ''))
}
