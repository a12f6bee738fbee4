/** The options of `joinery mark-restored`. */
import type { Command } from 'commander'
import { storeFlag } from '../../data/flags.ts'
import type { StoreFlags } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'

export function addMarkRestored(program: Command, environment: Environment): void {
  storeFlag(program.command('mark-restored'), 'the store that was rolled back; stop its servers first')
    .description('assign a new id to a store, such as that of a node whose machine was cloned or reset')
    .option('--json', 'print JSON', false)
    .action(async (flags: StoreFlags) => {
      const { markRestored } = await import('./mark-restored.ts')
      return markRestored(flags, environment)
    })
}
