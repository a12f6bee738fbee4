/** The options of `place` and related commands, for clusters and catalogs. */
import type { Command } from 'commander'
import type { Environment } from '../process/environment.ts'
import type { QueryOptions } from '../remote/host-api.ts'
import { addNodeChanges, dryRunFlag, type RuleSettings, ruleFlags } from './placement-flags.ts'

export const PARTIAL_HELP = 'if no owner of a shard responds, warn instead of failing'

interface ShardedHost<Flags> {
  /** Adds a subcommand that sends a request to a running node. */
  readonly command: (name: string, description: string) => Command
  readonly query: (flags: Flags) => QueryOptions
  /** The path of the placement's routes. */
  readonly path: string
  /** What is sharded, in the singular and plural. */
  readonly nouns: readonly [string, string]
  /** Whether each item belongs to a region. */
  readonly hasRegions?: boolean
}

export function addSharding<Flags>(
  { command, query, path, nouns, hasRegions }: ShardedHost<Flags>,
  environment: Environment,
): void {
  type ChangeFlags = Flags & { readonly dryRun: boolean }
  const load = () => import('./sharding.ts')
  const target = (flags: ChangeFlags) => ({ ...query(flags), path, dryRun: flags.dryRun })
  const [one, many] = nouns
  const place = command('place', `store each ${one} on some nodes only; without options, show the placement`)
  ruleFlags(dryRunFlag(place), nouns)
  if (hasRegions) place.option('--own-region', `store each assigned ${one} in the region of its node`)
  place.action(async (flags: ChangeFlags & RuleSettings) => (await load()).place(flags, target(flags), environment))
  dryRunFlag(command('unplace', `store all ${many} on every node again`)).action(async (flags: ChangeFlags) =>
    (await load()).change({ kind: 'unplace' }, target(flags), environment),
  )
  addNodeChanges<ChangeFlags>(command, async (change, flags) =>
    (await load()).change(change, target(flags), environment),
  )
}
