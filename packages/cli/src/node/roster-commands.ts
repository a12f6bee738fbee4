/** `roster`, `forget` and `accept-loss`, for nodes, clusters and catalogs. */
import type { RosterStatus } from '@joinery/node'
import type { Command } from 'commander'
import type { Environment } from '../environment.ts'
import { UsageError } from '../failure.ts'
import type { QueryOptions } from '../host-api.ts'

interface RosterClient {
  status(): Promise<RosterStatus | undefined>
  forget(node: string): Promise<unknown>
  acceptLoss(): Promise<unknown>
}

/** @param command adds a subcommand that sends a request to the running node. */
export function addRoster<Flags extends { readonly json: boolean }>(
  command: (name: string, description: string) => Command,
  clientOf: (flags: Flags) => Promise<RosterClient>,
  { stdout }: Environment,
): void {
  command('roster', 'list the nodes that belong to the cluster, running or not').action(async (flags: Flags) => {
    const roster = await (await clientOf(flags)).status()
    if (roster === undefined) throw new UsageError('the node is too old to keep a roster', 'Upgrade it.')
    const { printRoster } = await import('./roster.ts')
    printRoster(stdout, roster, flags.json)
  })
  command('forget', 'remove a node that will not return from the roster')
    .argument('<node>')
    .action(async (node: string, flags: Flags) => void (await (await clientOf(flags)).forget(node)))
  command('accept-loss', 'stop reporting the shards that were lost with the former store of this node').action(
    async (flags: Flags) => void (await (await clientOf(flags)).acceptLoss()),
  )
}

export async function rosterOverHttp(target: QueryOptions, path: string): Promise<RosterClient> {
  const api = (await import('../host-api.ts')).hostApi(target)
  return {
    status: () => api.get(path),
    forget: (node) => api.send('DELETE', `${path}/${encodeURIComponent(node)}`),
    acceptLoss: () => api.send('POST', `${path}/accept-loss`),
  }
}
