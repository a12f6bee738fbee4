/** What the placement commands of nodes, clusters and catalogs share. */
import type { PlacementPlan, PlacementRule, ShardingChange } from '@joinery/node'
import type { Command } from 'commander'
import { UsageError } from '../failures/failure.ts'
import { collectAll, defined, wholeNumber } from '../options/options.ts'
import type { Environment } from '../process/environment.ts'
import { printLine } from '../process/output.ts'
import { printable } from '../process/printable.ts'
import { moveText } from './placement-text.ts'

export interface RuleSettings {
  readonly copies?: number
  readonly region?: readonly string[]
  readonly nodes?: readonly string[]
  readonly lazy?: boolean
  readonly confined?: boolean
}

type NodeChange = Extract<ShardingChange, { readonly node: string }>

/** Adds `retire` and `declare`. */
export function addNodeChanges<Flags>(
  command: (name: string, description: string) => Command,
  run: (change: NodeChange, flags: Flags) => Promise<void>,
): void {
  dryRunFlag(command('retire', 'move all shards of a node, which may be down, to other nodes'))
    .argument('<node>')
    .option('--accept-loss', 'retire it although it may have the only copy of data, or a rule would lack copies', false)
    .action((node: string, flags: Flags & { readonly acceptLoss: boolean }) =>
      run({ kind: 'retire', node, acceptLoss: flags.acceptLoss }, flags),
    )
  dryRunFlag(command('declare', 'let a retired node own shards again'))
    .argument('<node>')
    .action((node: string, flags: Flags) => run({ kind: 'declare', node }, flags))
}

export function dryRunFlag(command: Command): Command {
  return command.option('--dry-run', 'show what would move, and change nothing', false)
}

export function ruleFlags(command: Command, [one, many]: readonly [string, string]): Command {
  return command
    .option('--copies <count>', `nodes that store each ${one} (default: all of --nodes, or else 3)`, (text) =>
      wholeNumber('--copies', text),
    )
    .option('--region <regions>', `store the ${many} only in these regions; comma-separated`, collectAll)
    .option('--nodes <names>', `store the ${many} only on these nodes; comma-separated`, collectAll)
    .option('--lazy', 'leave replication to anti-entropy instead of pushing each change')
}

export function settingsOf({
  copies,
  region: regions,
  nodes,
  lazy,
  confined,
}: RuleSettings): Omit<PlacementRule, 'pattern'> {
  if (regions?.length === 0 || nodes?.length === 0) {
    throw new UsageError('--region and --nodes cannot be empty', 'Omit the option to allow all regions or nodes.')
  }
  return defined({ copies, regions, nodes, lazy, confined })
}

export function printWarnings(warnings: readonly string[], { stderr }: Environment): void {
  for (const warning of warnings) printLine(stderr, printable(`Warning: ${warning}`))
}

export function printPlan(plan: PlacementPlan, json: boolean, environment: Environment): void {
  printWarnings(plan.warnings, environment)
  const lines = plan.moves.length === 0 ? ['plan  nothing moves'] : plan.moves.map(moveText)
  for (const line of json ? [plan] : lines.map(printable)) printLine(environment.stdout, line)
}
