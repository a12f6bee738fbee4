/** The options of `joinery node place` and related commands. */
import type { Command } from 'commander'
import { addNodeChanges, dryRunFlag, ruleFlags } from '../../nodes/placement-flags.ts'
import type { Environment } from '../../process/environment.ts'
import type { RequestFlags } from './ask.ts'
import type { ChangeFlags, RuleFlags } from './placement.ts'

/** @param command adds a subcommand that sends a request to the running node. */
export function addPlacement(command: (name: string, description: string) => Command, environment: Environment): void {
  const load = () => import('./placement.ts')
  const changing = (name: string, description: string): Command => dryRunFlag(command(name, description))
  const place = changing('place', 'store matching documents on some nodes only; without a pattern, list the rules')
  ruleFlags(place, ['document', 'documents'])
    .argument('[pattern]', "a document name, or a prefix followed by *, such as 'eu/*'")
    .option('--confined', 'also forbid nodes outside --region and --nodes to read and write the documents')
    .action(async (pattern: string | undefined, flags: RuleFlags) => (await load()).place(pattern, flags, environment))
  changing('unplace', 'remove a rule; its documents follow the next matching rule, or are copied to all nodes')
    .argument('<pattern>')
    .action(async (pattern: string, flags: ChangeFlags) =>
      (await load()).change({ kind: 'unplace', pattern }, flags, environment),
    )
  command('owners', 'list the nodes that should store a document')
    .argument('<document>')
    .action(async (document: string, flags: RequestFlags) => (await load()).printOwners(document, flags, environment))
  addNodeChanges<ChangeFlags>(command, async (change, flags) => (await load()).change(change, flags, environment))
}
