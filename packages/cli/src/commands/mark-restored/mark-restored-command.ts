/** The options of `joinery mark-restored`. */
import type { Command } from 'commander'
import { storeFlag } from '../../data/flags.ts'
import type { Environment } from '../../process/environment.ts'
import type { MarkRestoredFlags } from './mark-restored.ts'

export function addMarkRestored(program: Command, environment: Environment): void {
  storeFlag(program.command('mark-restored'), 'the store that was rolled back; stop its servers first')
    .description(
      'assign a new id to a store that was copied or rolled back; if its access log is lost, close all access',
    )
    .option('--as-of-backup', 'keep keys and roles without the access log, because this copy is the latest')
    .option('--json', 'print JSON', false)
    .action(async (flags: MarkRestoredFlags) => {
      const { markRestored } = await import('./mark-restored.ts')
      return markRestored(flags, environment)
    })
}
