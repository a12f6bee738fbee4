import { StoreError } from '@joinery/sync'
import type { Address } from './connect.ts'
import { splitTls } from './tls.ts'

/** Limited to 50 characters, because the channel name includes the schema and must fit in 63 bytes. */
const schemas = /^[a-z_][a-z0-9_]{0,49}$/

/** Validates the URL and schema. Parser errors are not passed on, because they may quote the password. */
export function addressOf(given: string, to: Pick<Address, 'driver' | 'schema' | 'limits'>): Address {
  if (!schemas.test(to.schema)) {
    throw new StoreError(
      'STORE_ARGUMENT',
      'the schema name must be 1 to 50 lowercase letters, digits or underscores, and not start with a digit',
    )
  }
  const { url, encryptions } = splitTls(given)
  try {
    if (!/^postgres(ql)?:\/\//.test(url)) throw new Error('unsupported URL scheme')
    const { host } = new to.driver.Client({ connectionString: url, ssl: false })
    // Skip TLS on Unix domain sockets: they cannot be intercepted, and PostgreSQL does not use TLS on them.
    return { ...to, url, encryptions: host.startsWith('/') ? [false] : [...encryptions] }
  } catch {
    throw new StoreError('STORE_ARGUMENT', 'expected a PostgreSQL URL such as postgres://user@host:port/database')
  }
}
