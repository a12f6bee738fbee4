import type { SyncServerOptions } from '../../src/index.ts'
import { type PeopleServer, startPeople } from './people.ts'

/** A server on which a rule gives everybody in the tenant `acme` a role in all documents. */
export async function startTeam(options?: SyncServerOptions, role = 'writer'): Promise<PeopleServer> {
  const at = await startPeople(options)
  const { status } = await at.call('backend', 'PUT', 'access/rules', { documents: '*', who: '*', role })
  if (status !== 200) throw new Error(`the rule was refused with status ${status}`)
  return at
}
