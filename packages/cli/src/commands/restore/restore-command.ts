/** The options of `joinery restore`. */
import { type Command, Option } from 'commander'
import { type DataFlags, FILES_TARGET, filesFlag, hashFlags, OR_OBJECT, storeFlag } from '../../data/flags.ts'
import type { Environment } from '../../process/environment.ts'
import type { RestoreFlags } from './restore.ts'

export function addRestore(program: Command, environment: Environment): void {
  filesFlag(
    hashFlags(storeFlag(program.command('restore'), `the empty store to restore into, ${OR_OBJECT}`)),
    FILES_TARGET,
  )
    .description('restore a backup into an empty store and verify the result; an interrupted run can be resumed')
    .argument('<file>', 'a file created by joinery backup')
    .argument('[more...]', 'backups of other tenants, to restore into the same store')
    .option('--tenant <id>', 'restore only this tenant, with its keys, rules and limits')
    .option('--webhooks', 'restore the webhooks of a backup made with --webhooks; they resume sending')
    .option('--allow-oversized', 'on Cloudflare, also store documents that are too large to be served')
    .option('--access-log <folder>', "the old store's folder PATH.access, if it is not where the backup names it")
    .addOption(
      new Option('--as-of-backup', 'undo later revocations and deletions too, as for a copy to look into').conflicts(
        'accessLog',
      ),
    )
    .action(async (file: string, more: string[], flags: DataFlags & RestoreFlags) => {
      const { restoreStore } = await import('./restore.ts')
      return restoreStore({ ...flags, file, more }, environment)
    })
}
