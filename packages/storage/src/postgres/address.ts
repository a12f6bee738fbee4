/** Turns a URL into the servers that may hold a store, and says which of them will do. */
import { StoreError } from '@joinery/sync'
import { splitQuery, urlPerHost, type Variables } from './hosts.ts'
import type { PostgresLimits } from './limits.ts'
import { type Encryption, encryptionsFor, withoutTls } from './tls.ts'

/** The classes used from the `pg` package. */
export type Driver = Pick<typeof import('pg'), 'Client' | 'Pool'>

export interface Server {
  /** A `postgres://` URL with one host. Omitted parts come from the libpq environment variables. */
  readonly url: string
  /** `HOST:PORT`, for messages. */
  readonly name: string
  /** TLS settings to try, in order. The last one that worked is moved to the front. */
  readonly encryptions: Encryption[]
}

/** The connection settings of a store. */
export interface Address {
  readonly driver: Driver
  /** The servers to try, in order. The last one that worked is moved to the front. */
  readonly servers: Server[]
  readonly target: Target
  /** Whether nothing will be written, so that a replica will do. */
  readonly isReadOnly: boolean
  readonly schema: string
  readonly limits: PostgresLimits
  /** Once the store is open: where its data was found, and what to call if a connection finds other data. */
  readonly opened?: { readonly place: string; readonly lose: (reason: StoreError) => void }
}

export interface ServerState {
  readonly isReplica: boolean
  readonly isWritable: boolean
}

/** The values of `target_session_attrs`. */
type Target = 'any' | 'read-write' | 'read-only' | 'primary' | 'standby' | 'prefer-standby'

const targets: Readonly<Record<Target, (state: ServerState) => boolean>> = {
  any: () => true,
  'read-write': ({ isWritable }) => isWritable,
  'read-only': ({ isWritable }) => !isWritable,
  primary: ({ isReplica }) => !isReplica,
  standby: ({ isReplica }) => isReplica,
  'prefer-standby': () => true,
}

const isTarget = (text: string): text is Target => Object.hasOwn(targets, text)

/** Limited to 50 characters, because the channel name includes the schema and must fit in 63 bytes. */
const schemas = /^[a-z_][a-z0-9_]{0,49}$/

type AddressOptions = Pick<Address, 'driver' | 'schema' | 'limits' | 'isReadOnly'>

/** Validates the URL and schema. Throws `STORE_ARGUMENT`. */
export function addressOf(url: string, options: AddressOptions, variables: Variables = process.env): Address {
  if (!schemas.test(options.schema)) {
    throw new StoreError(
      'STORE_ARGUMENT',
      'the schema name must be 1 to 50 lowercase letters, digits or underscores, and not start with a digit',
    )
  }
  const target = splitQuery(url)[1].get('target_session_attrs') || variables.PGTARGETSESSIONATTRS || 'any'
  if (!isTarget(target)) {
    throw new StoreError('STORE_ARGUMENT', `target_session_attrs must be one of ${Object.keys(targets).join(', ')}`)
  }
  const servers = parseServers(withoutTls(url), options.driver, variables).map(({ host, port, url: own }) => {
    return { url: own, name: `${host}:${port}`, encryptions: encryptionsFor({ url, host }, variables) }
  })
  return { ...options, servers, target }
}

/** Parser errors are not passed on, because they may quote the password. */
function parseServers(given: string, driver: Driver, variables: Variables) {
  try {
    if (!/^postgres(ql)?:\/\//.test(given)) throw new Error('unsupported URL scheme')
    return urlPerHost(given, variables).map((url) => {
      const { host, port } = new driver.Client({ connectionString: url, ssl: false })
      return { url, host, port }
    })
  } catch {
    throw new StoreError('STORE_ARGUMENT', 'expected a PostgreSQL URL such as postgres://user@host:port/database')
  }
}

/** Returns why a server will not do, if it will not. */
export function objectionTo(state: ServerState, { target, isReadOnly }: Address): string | undefined {
  if (state.isReplica && !isReadOnly) {
    return 'the PostgreSQL server is a replica and cannot be written to: connect to the primary'
  }
  return targets[target](state) ? undefined : `the PostgreSQL server does not match target_session_attrs=${target}`
}

/** Returns the targets to look for, in order. A reader that has a choice takes the primary, because replicas lag. */
export function targetsOf({ target, isReadOnly, servers }: Address): readonly Target[] {
  if (!isReadOnly || servers.length === 1) return [target]
  if (target === 'any') return ['primary', 'any']
  return target === 'prefer-standby' ? ['standby', 'any'] : [target]
}
