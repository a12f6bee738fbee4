import { loadDriver } from '../common/driver.ts'
import { addressOf } from './address.ts'
import { closeQuietly, connect } from './connect.ts'
import { storeFailure } from './failure.ts'
import { defaultPostgresLimits } from './limits.ts'

/** Makes the next open treat the data as a copy: the store gets a new id, and running servers are fenced off. */
export async function forgetPlace(url: string, schema = 'joinery'): Promise<void> {
  const driver = await loadDriver('pg', () => import('pg'))
  const address = addressOf(url, { driver, schema, limits: defaultPostgresLimits })
  try {
    const onEnd = (): void => {
      // Nothing to do: if the connection closes early, the query reports it.
    }
    const client = await connect(address, { pipeline: false, onEnd })
    await client.query("UPDATE store SET place = ''").finally(() => closeQuietly(client))
  } catch (error) {
    throw storeFailure(error, 'cannot give the PostgreSQL store a new id')
  }
}
