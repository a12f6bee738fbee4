/** The options of `joinery compact`. */
import type { Command } from 'commander'
import { type DataFlags, OR_OBJECT, scopeFlags, storeFlag } from '../../data/flags.ts'
import { scopeOf } from '../../data/scope.ts'
import { wholeNumber } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'

const KEEP_VERSIONS = '1000'

export function addCompact(program: Command, environment: Environment): void {
  scopeFlags(storeFlag(program.command('compact'), `the store to compact, which a server may have open, ${OR_OBJECT}`))
    .description('replace the older history of documents with snapshots')
    .option(
      '--keep <versions>',
      'number of versions of each document to keep; 0 also removes checkpoints and the versions that queues hold',
      KEEP_VERSIONS,
    )
    .option('--json', 'print JSON', false)
    .action(async (flags: DataFlags & { readonly keep: string }) => {
      const keepVersions = wholeNumber('--keep', flags.keep)
      const scope = scopeOf(flags)
      const { compactStore } = await import('./compact.ts')
      return compactStore({ ...flags, scope, keepVersions }, environment)
    })
}
