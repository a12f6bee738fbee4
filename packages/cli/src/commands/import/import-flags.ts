/** The options of `joinery import --from`. */
import type { Command } from 'commander'
import { UsageError } from '../../failures/failure.ts'
import { IMPORT_FORMATS } from '../../formats/flags.ts'
import { choice, collect, givenFlag } from '../../options/options.ts'
import { URL_HELP } from '../../remote/tenant-flags.ts'

const ORIGINS = ['yjs', 'hocuspocus', 'automerge'] as const
const SOURCES = [...ORIGINS, ...IMPORT_FORMATS]

export type Origin = (typeof ORIGINS)[number]

export interface ImportFlags {
  readonly from: Origin
  readonly url: string
  readonly tenant?: string
  readonly id?: string
  readonly root?: readonly string[]
  readonly state: string
  readonly existing: string
  readonly dryRun?: boolean
  readonly json: boolean
}

export function addImportFlags(command: Command): Command {
  const origin = (text: string) => choice('--from', text, SOURCES)
  return command
    .option('--from <source>', `import into a running server: ${SOURCES.join(', ')}`, origin)
    .option('--url <url>', `with --from: ${URL_HELP}`)
    .option('--root <name=type>', 'with --from: the type of a root, or skip; can be repeated', collect)
    .option('--state <folder>', 'with --from: where to keep what later imports need', '.joinery/import')
    .option('--dry-run', 'with --from: list what would be changed or lost, and write nothing')
    .addHelpText('after', '\nWith --from, set JOINERY_API_KEY if the server requires a key.')
    .hook('preAction', refuseMixedFlags)
}

/** Refuses options that would be ignored, such as --dry-run for an archive. */
function refuseMixedFlags(command: Command): void {
  const given = (...flags: string[]) => givenFlag(command, ...flags)
  const [ofStore, ofServer] = [
    given('store', 'files', 'hashes', 'identities'),
    given('url', 'root', 'state', 'dry-run'),
  ]
  if (given('from') && ofStore) {
    throw new UsageError(`${ofStore} cannot be used with --from`, 'Start a server on the store, and pass its --url.')
  }
  if (!given('from') && ofServer)
    throw new UsageError(`${ofServer} requires --from`, `Add --from ${SOURCES.join('|')}.`)
}
