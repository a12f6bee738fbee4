/** `roster`, `may-stop`, `forget` and `accept-loss`, for nodes, clusters and catalogs. */
import type { NodePlacementStatus, RosterStatus, StopCheck } from '@joinery/node'
import type { Command } from 'commander'
import type { Environment } from '../process/environment.ts'
import { printLine } from '../process/output.ts'
import { printable } from '../process/printable.ts'
import type { QueryOptions } from '../remote/host-api.ts'

interface RosterClient {
  status(): Promise<RosterStatus>
  forget(node: string): Promise<unknown>
  checkStop(): Promise<StopCheck>
  acceptLoss(): Promise<unknown>
  placement?(): Promise<NodePlacementStatus | undefined>
}

/** @param command adds a subcommand that sends a request to the running node. */
export function addRoster<Flags extends { readonly json: boolean }>(
  command: (name: string, description: string) => Command,
  clientOf: (flags: Flags) => Promise<RosterClient>,
  { stdout, stderr }: Environment,
): void {
  command('roster', 'list the nodes that belong to the cluster, running or not').action(async (flags: Flags) => {
    const roster = await (await clientOf(flags)).status()
    const { printRoster } = await import('./roster.ts')
    printRoster(stdout, roster, flags.json)
  })
  command('may-stop', 'fail unless other nodes have a current copy of all that this node stores').action(
    async (flags: Flags) => {
      const check = await (await clientOf(flags)).checkStop()
      const { printStopCheck } = await import('./roster.ts')
      printStopCheck(stdout, check, flags.json)
    },
  )
  command('forget', 'remove a node that will not return from the roster')
    .argument('<node>')
    .action(async (node: string, flags: Flags) => {
      const client = await clientOf(flags)
      await client.forget(node)
      const placed = (await client.placement?.())?.nodes.find((each) => each.node === node)
      if (placed?.isRetired === false)
        printLine(stderr, printable(`Warning: ${node} still owns shards: run retire ${node}`))
    })
  command('accept-loss', 'stop reporting the shards that were lost with the former store of this node').action(
    async (flags: Flags) => {
      const client = await clientOf(flags)
      await client.acceptLoss()
      const others = (await client.status())?.nodes.filter(({ lostShards }) => lostShards > 0).map(({ node }) => node)
      if (others?.length) printLine(stderr, printable(`A loss is still reported. Run this on: ${others.join(', ')}`))
    },
  )
}

export async function rosterOverHttp(target: QueryOptions, path: string): Promise<RosterClient> {
  const api = (await import('../remote/host-api.ts')).hostApi(target)
  return {
    status: () => api.get(path),
    checkStop: () => api.get(`${path}/may-stop`),
    forget: (node) => api.send('DELETE', `${path}/${encodeURIComponent(node)}`),
    acceptLoss: () => api.send('POST', `${path}/accept-loss`),
    placement: async () =>
      (await api.get<{ placement?: NodePlacementStatus }>(path.replace(/roster$/, 'placement'))).placement,
  }
}
