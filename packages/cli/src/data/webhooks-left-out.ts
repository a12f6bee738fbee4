/** Webhooks stay in their store, so that a copy of a server does not send events. Commands that copy a store say so. */
import { countWebhooks } from '@joinery/server/internal'
import { printable } from '../printable.ts'
import type { Opened } from '../running.ts'

const ADVICE = 'In the new store, add them again with joinery webhooks add.'
const TENANTS_SHOWN_MAX = 10

/** For when the number is not known. */
export const NO_WEBHOOKS_IN_BACKUPS: string = `Backups contain no webhooks. ${ADVICE}\n`

/** The line that names the webhooks of a store; empty if it has none. */
export async function webhooksLeftOut(opened: Opened): Promise<string> {
  const counts = await ('store' in opened ? countWebhooks(opened.store) : opened.running.countWebhooks?.())
  if (counts === undefined) return NO_WEBHOOKS_IN_BACKUPS
  if (counts.size === 0) return ''
  const total = [...counts.values()].reduce((sum, count) => sum + count)
  const tenants = [...counts.keys()].sort().map((tenant) => `${counts.get(tenant)} of ${printable(tenant)}`)
  const shown = [...tenants.slice(0, TENANTS_SHOWN_MAX), ...(tenants.length > TENANTS_SHOWN_MAX ? ['…'] : [])]
  return `${total === 1 ? '1 webhook is' : `${total} webhooks are`} left out (${shown.join(', ')}). ${ADVICE}\n`
}
