/** The options of `joinery export`. */
import { type Command, Option } from 'commander'
import type { DecryptFlags } from '../../data/decrypt.ts'
import {
  type ArchiveFlags,
  FILES_SOURCE,
  filesFlag,
  gzipFlag,
  hashFlags,
  SOURCE,
  scopeFlags,
  storeFlag,
} from '../../data/flags.ts'
import { scopeOf } from '../../data/scope.ts'
import { addFormatExportFlags } from '../../formats/flags.ts'
import { STDOUT } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import type { FieldExportFlags } from './export-field.ts'

export function addExport(program: Command, environment: Environment): void {
  const command = filesFlag(scopeFlags(gzipFlag(hashFlags(storeFlag(program.command('export'), SOURCE)))), FILES_SOURCE)
    .description('export documents as JSON Lines, with human-readable values, or a field as GeoJSON or JSON-LD')
    .argument('[file]', `the file to create (compressed if it ends in .gz), or ${STDOUT} for standard output`, STDOUT)
    .option('--decrypt-as <who>', 'decrypt the documents that this person can read, such as user:ann; needs --tenant')
    .addOption(
      new Option('--decrypt-files-to <folder>', 'also decrypt their files, into this new folder').conflicts('format'),
    )
    .option(
      '--recovery-code-file <path>',
      'their recovery code, or - for standard input (or set JOINERY_RECOVERY_CODE)',
    )
  addFormatExportFlags(command).action(
    async (file: string, flags: (ArchiveFlags & DecryptFlags) | FieldExportFlags) => {
      if ('format' in flags) {
        const { exportField } = await import('./export-field.ts')
        return exportField(file, flags, environment)
      }
      const scope = scopeOf(flags)
      const values = flags.decryptAs === undefined
      const { writeStore } = await import('../../data/write-store.ts')
      return writeStore({ ...flags, file }, { content: 'documents', scope, values }, environment)
    },
  )
}
