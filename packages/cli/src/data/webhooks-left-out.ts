/** Tells the user that a backup has no webhooks. They are skipped so that a cloned server does not send events. */
import type { Admin } from '@joinery/server/internal'
import { printable } from '../process/printable.ts'

const ADVICE = 'Recreate them in the new store with joinery webhooks add.'
const TENANTS_SHOWN_MAX = 10

/** The notice to print when the number of webhooks is unknown. */
const NO_WEBHOOKS_IN_BACKUPS = `Backups contain no webhooks. ${ADVICE}\n`

/** Returns a notice with the number of skipped webhooks per tenant, or an empty string if there are none. */
export async function webhooksLeftOut(admin: Admin): Promise<string> {
  const counts = await admin.countWebhooks()
  if (counts === undefined) return NO_WEBHOOKS_IN_BACKUPS
  if (counts.size === 0) return ''
  const total = [...counts.values()].reduce((sum, count) => sum + count)
  const tenants = [...counts.keys()].sort().map((tenant) => `${counts.get(tenant)} for tenant ${printable(tenant)}`)
  const shown = [...tenants.slice(0, TENANTS_SHOWN_MAX), ...(tenants.length > TENANTS_SHOWN_MAX ? ['…'] : [])]
  return `${total === 1 ? '1 webhook is' : `${total} webhooks are`} not included (${shown.join(', ')}). ${ADVICE}\n`
}

/** @param count is undefined if the backup was made without webhooks. */
export function restoredWebhooks(count: number | undefined, areWanted: boolean): string {
  if (count !== undefined) return `Webhooks ${areWanted ? 'restored' : 'skipped without --webhooks'}: ${count}.\n`
  if (!areWanted) return NO_WEBHOOKS_IN_BACKUPS
  return 'Warning: no webhooks were restored, because the backup was made without --webhooks.\n'
}
