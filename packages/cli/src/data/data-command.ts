/** The options of the commands that move, check and compact data. */

import { defaultStoreUrl } from '@joinery/storage/url'
import { type Command, Option } from 'commander'
import type { FilesFlag } from '../admin/types.ts'
import type { DeleteTenantFlags } from '../cloudflare/delete-tenant.ts'
import type { Environment } from '../environment.ts'
import type { FieldExportFlags } from '../formats/export-field.ts'
import { selectImportFormat } from '../formats/extensions.ts'
import { addFormatExportFlags, addFormatImportFlags, IMPORT_FORMATS } from '../formats/flags.ts'
import type { FieldImportFlags } from '../formats/import-field.ts'
import { addImportFlags, type ImportFlags } from '../import/import-flags.ts'
import { choice, STDOUT, type StoreFlags, wholeNumber } from '../options.ts'
import type { RestoreFlags } from './restore.ts'
import { type ScopeFlags, scopeOf } from './scope.ts'

const STORES = 'sqlite:PATH, leveldb:DIR or postgres://USER@HOST/DATABASE'
const OR_OBJECT = "or a tenant's URL on Cloudflare"
const SOURCE = `the store to read, which a server may have open, ${OR_OBJECT}`
const FILES_SOURCE = 'location of document files, if the server does not report it'
const FILES_TARGET = 'where to write document files, if not next to the store'
const KEEP_VERSIONS = '1000'

interface Flags extends StoreFlags, ScopeFlags, FilesFlag {
  readonly hashes: boolean
}

interface FileFlags extends Flags {
  readonly gzip: boolean
}

export function addData(program: Command, environment: Environment): void {
  addMigrate(program, environment)
  addCopyFiles(program, environment)
  addClaimFiles(program, environment)
  filesFlag(gzipFlag(hashFlags(storeFlag(program.command('backup'), SOURCE))), FILES_SOURCE)
    .description('back up an entire store to a file, even while a server is using it')
    .argument('<file>', `the file to create (compressed if it ends in .gz), or ${STDOUT} for standard output`)
    .option('--webhooks', 'include webhooks and their secrets, for a move to another server')
    .action(async (file: string, flags: FileFlags) => {
      const { backupStore } = await import('./backup.ts')
      return backupStore({ ...flags, file }, environment)
    })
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
    .option('--withdraw-invitations', 'withdraw all invitations: some may have been used or withdrawn since the backup')
    .action(async (file: string, more: string[], flags: Flags & RestoreFlags) => {
      const { restoreStore } = await import('./restore.ts')
      return restoreStore({ ...flags, file, more }, environment)
    })
  addDeleteTenant(program, environment)
  addMarkRestored(program, environment)
  addForgetLeftOut(program, environment)
  addExport(program, environment)
  addImport(program, environment)
  addVerify(program, environment)
  scopeFlags(storeFlag(program.command('compact'), `the store to compact, which a server may have open, ${OR_OBJECT}`))
    .description('replace the older history of documents with snapshots')
    .option('--keep <versions>', 'number of versions of each document to keep in its history', KEEP_VERSIONS)
    .option('--json', 'print JSON', false)
    .action(async (flags: Flags & { readonly keep: string }) => {
      const keepVersions = wholeNumber('--keep', flags.keep)
      const scope = scopeOf(flags)
      const { compactStore } = await import('./compact.ts')
      return compactStore({ ...flags, scope, keepVersions }, environment)
    })
}

function addExport(program: Command, environment: Environment): void {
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
  addFormatExportFlags(command, environment.stderr).action(
    async (file: string, flags: FileFlags | FieldExportFlags) => {
      if ('format' in flags) {
        const { exportField } = await import('../formats/export-field.ts')
        return exportField(file, flags, environment)
      }
      const scope = scopeOf(flags)
      const { exportDocuments } = await import('./backup.ts')
      return exportDocuments({ ...flags, file, scope }, environment)
    },
  )
}

function addImport(program: Command, environment: Environment): void {
  const command = storeFlag(program.command('import'), 'the store to add documents to')
  command.hook('preAction', () => selectImportFormat(command))
  addImportFlags(filesFlag(scopeFlags(hashFlags(command)), FILES_TARGET))
  addFormatImportFlags(command)
    .description('import an export or a backup into a store, or Yjs, Automerge, GeoJSON or JSON-LD into a server')
    .argument('<file>', 'a file created by joinery export or joinery backup; with --from, a file, folder or database')
    .option('--existing <what>', 'how to handle documents that already exist or were deleted: refuse or skip', 'refuse')
    .option('--identities', "also add people's missing encryption identities to tenants that already have documents")
    .action(async (file: string, flags: (ImportFlags | FieldImportFlags | Flags) & { readonly existing: string }) => {
      const existing = choice('--existing', flags.existing, ['refuse', 'skip'])
      if (isFieldImport(flags)) {
        const { importField } = await import('../formats/import-field.ts')
        return importField(file, flags, environment)
      }
      if ('from' in flags) {
        const { importAll } = await import('../import/import-all.ts')
        return importAll(file, flags, environment)
      }
      const scope = scopeOf(flags)
      const { importDocuments } = await import('./restore.ts')
      return importDocuments({ ...flags, file, scope, existing }, environment)
    })
}

const isFieldImport = (flags: object): flags is FieldImportFlags =>
  'from' in flags && IMPORT_FORMATS.some((format) => format === flags.from)

function addDeleteTenant(program: Command, environment: Environment): void {
  program
    .command('delete-tenant')
    .description('delete all data and files of a tenant on Cloudflare, and close it until a backup is restored')
    .requiredOption('--store <url>', "the tenant's URL")
    .requiredOption('--confirm <id>', 'the id of the tenant, repeated to confirm the deletion')
    .option('--reopen', 'after deleting, let clients create the tenant again, without its rules and roles', false)
    .option('--json', 'print JSON', false)
    .action(async (flags: DeleteTenantFlags) => {
      const { deleteTenant } = await import('../cloudflare/delete-tenant.ts')
      return deleteTenant(flags, environment)
    })
}

function addMarkRestored(program: Command, environment: Environment): void {
  storeFlag(program.command('mark-restored'), 'the store that was rolled back; stop its servers first')
    .description('assign a new id to a store that was restored from a file copy, a dump or a disk snapshot')
    .option('--json', 'print JSON', false)
    .action(async (flags: StoreFlags) => {
      const { markRestored } = await import('./mark-restored.ts')
      return markRestored(flags, environment)
    })
}

function addForgetLeftOut(program: Command, environment: Environment): void {
  storeFlag(program.command('forget-left-out'), 'the restored store; stop its server first, unless it is PostgreSQL')
    .description('stop closing documents that may be among the unidentified ones omitted from a backup')
    .option('--json', 'print JSON', false)
    .action(async (flags: StoreFlags) => {
      const { forgetLeftOut } = await import('./forget-left-out.ts')
      return forgetLeftOut(flags, environment)
    })
}

function addCopyFiles(program: Command, environment: Environment): void {
  program
    .command('copy-files')
    .description('copy or back up document files to another location; later runs copy only new data')
    .requiredOption('--from <url>', 'the source store, or its file location: folder:PATH or s3://BUCKET/PREFIX')
    .requiredOption('--to <url>', 'the destination store or file location, in the same format as --from')
    .option('--json', 'print JSON', false)
    .action(async (flags: { readonly from: string; readonly to: string; readonly json: boolean }) => {
      const { copyFilesBetween } = await import('./copy-files.ts')
      return copyFilesBetween(flags, environment)
    })
}

function addClaimFiles(program: Command, environment: Environment): void {
  storeFlag(program.command('claim-files'), 'the store that will own the files; a server may have it open')
    .description('make a store the sole owner of its file location, so that its servers remove unused files there')
    .option('--files <url>', `${FILES_SOURCE}: folder:PATH, postgres://USER@HOST/DATABASE or s3://BUCKET/PREFIX`)
    .option('--json', 'print JSON', false)
    .action(async (flags: StoreFlags & { readonly files?: string }) => {
      const { claimFilesFor } = await import('./claim-files.ts')
      return claimFilesFor(flags, environment)
    })
}

function addVerify(program: Command, environment: Environment): void {
  filesFlag(scopeFlags(storeFlag(program.command('verify'), SOURCE)), FILES_SOURCE)
    .description('check a store and its files for damage, and suggest recovery steps')
    .option('--extract <file>', 'write the readable parts of damaged documents to a new file, as JSON Lines')
    .option('--repair', 'replace damaged documents with their readable parts', false)
    .option('--json', 'print JSON lines', false)
    .action(async (flags: Flags & { readonly extract?: string; readonly repair: boolean }) => {
      const scope = scopeOf(flags)
      const { verify } = await import('./verify.ts')
      return verify({ ...flags, scope }, environment)
    })
}

function addMigrate(program: Command, environment: Environment): void {
  filesFlag(hashFlags(program.command('migrate')), FILES_TARGET)
    .description('copy a store into an empty one and verify the result; an interrupted run can be resumed')
    .requiredOption('--from <url>', `the store to copy: ${STORES}`)
    .requiredOption('--to <url>', 'the destination store; created if it does not exist')
    .action(async (flags: Omit<Flags, 'store'> & { readonly from: string; readonly to: string }) => {
      const { migrateStore } = await import('./migrate.ts')
      return migrateStore(flags, environment)
    })
}

function storeFlag(command: Command, what: string): Command {
  return command.option('--store <url>', `${what} (env STORE, default ${defaultStoreUrl})`)
}

function filesFlag(command: Command, what: string): Command {
  return command
    .option('--files <url>', `${what}: folder:PATH, postgres://USER@HOST/DATABASE or s3://BUCKET/PREFIX`)
    .option('--no-files', 'skip document files')
}

function gzipFlag(command: Command): Command {
  return command.option('--gzip', 'compress the output regardless of the file name', false)
}

function hashFlags(command: Command): Command {
  return command
    .option('--hashes', 'print the hash of each document as well', false)
    .option('--json', 'print JSON lines', false)
}

function scopeFlags(command: Command): Command {
  return command
    .option('--tenant <id>', 'only the documents of this tenant')
    .option('--id <id>', 'only this document of the tenant')
}
