import { loadDriver } from '../common/driver.ts'
import { addressOf } from './address.ts'
import { withConnection } from './connect.ts'
import { storeFailure } from './failure.ts'
import { defaultPostgresLimits } from './limits.ts'

/** Makes the next open treat the data as a copy: the store gets a new id, and running servers are fenced off. */
export async function forgetPlace(url: string, schema = 'joinery'): Promise<void> {
  const driver = await loadDriver('pg', () => import('pg'))
  const address = addressOf(url, { driver, schema, limits: defaultPostgresLimits, isReadOnly: false })
  try {
    await withConnection(address, (client) => client.query("UPDATE store SET place = ''"))
  } catch (error) {
    throw storeFailure(error, 'cannot give the PostgreSQL store a new id')
  }
}
