/**
 * The CLI entry point. Each command defines its options in its own file and imports its implementation lazily, so that
 * client commands do not pay for loading server code. Options take precedence over environment variables.
 */

import { Command, CommanderError } from 'commander'
import { addAccess } from './commands/access/access-command.ts'
import { addAudit } from './commands/audit/audit-command.ts'
import { addBackup } from './commands/backup/backup-command.ts'
import { addCatalog } from './commands/catalog/catalog-command.ts'
import { addClaimFiles } from './commands/claim-files/claim-files-command.ts'
import { addCluster } from './commands/cluster/cluster-command.ts'
import { addCompact } from './commands/compact/compact-command.ts'
import { addCopyFiles } from './commands/copy-files/copy-files-command.ts'
import { addDeleteTenant } from './commands/delete-tenant/delete-tenant-command.ts'
import { addDev } from './commands/dev/dev-command.ts'
import { addDocs } from './commands/docs/docs-command.ts'
import { addExport } from './commands/export/export-command.ts'
import { addForgetLeftOut } from './commands/forget-left-out/forget-left-out-command.ts'
import { addImport } from './commands/import/import-command.ts'
import { addInit } from './commands/init/init-command.ts'
import { addKeys } from './commands/keys/keys-command.ts'
import { addLimits } from './commands/limits/limits-command.ts'
import { addMarkRestored } from './commands/mark-restored/mark-restored-command.ts'
import { addMcp } from './commands/mcp/mcp-command.ts'
import { addMigrate } from './commands/migrate/migrate-command.ts'
import { addMqtt } from './commands/mqtt/mqtt-command.ts'
import { longFlags } from './commands/nats-kv/go-flags.ts'
import { addNatsKv } from './commands/nats-kv/nats-kv-command.ts'
import { addNode } from './commands/node/node-command.ts'
import { addRestore } from './commands/restore/restore-command.ts'
import { addSchema } from './commands/schema/schema-command.ts'
import { addServe } from './commands/serve/serve-command.ts'
import { addVerify } from './commands/verify/verify-command.ts'
import { addWebhooks } from './commands/webhooks/webhooks-command.ts'
import { type Failure, UsageError } from './failures/failure.ts'
import { applyFallbacks } from './options/options.ts'
import type { Environment } from './process/environment.ts'
import { printableText } from './process/printable.ts'

/** Runs the command; resolves to the exit status. */
export async function run(args: readonly string[], environment: Environment): Promise<number> {
  let status = 0
  const program = buildProgram(environment, (code) => {
    status = code
  })
  try {
    await program.parseAsync(args[0] === 'nats-kv' ? longFlags(args) : args, { from: 'user' })
    return status
  } catch (error) {
    // Commander has already printed its own message.
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2
    const { text, exitCode } = await failureOf(error)
    environment.stderr.write(`${printableText(text)}\n`)
    return exitCode
  }
}

async function failureOf(error: unknown): Promise<Failure> {
  if (error instanceof UsageError) return error.failure
  const { describeFailure } = await import('./failures/describe-failure.ts')
  return describeFailure(error)
}

function buildProgram(environment: Environment, done: (status: number) => void): Command {
  const program = new Command('joinery')
    .description('Conflict-free replicated data: write anywhere, every replica converges.')
    .version(environment.version, '--version', 'print the version')
    .exitOverride()
    .configureOutput({ writeOut: environment.stdout.write, writeErr: environment.stderr.write })
    .showHelpAfterError('(add --help to see the commands and options)')
    .hook('preAction', (_, command) => applyFallbacks(command, environment.variables))
  addInit(program, environment)
  addServe(program, environment, done)
  addDev(program, environment, done)
  addKeys(program, environment)
  addLimits(program, environment)
  addAccess(program, environment)
  addSchema(program, environment, done)
  addWebhooks(program, environment)
  addAudit(program, environment, done)
  addDocs(program, environment)
  addMcp(program, environment)
  addMigrate(program, environment)
  addCopyFiles(program, environment)
  addClaimFiles(program, environment)
  addBackup(program, environment)
  addRestore(program, environment)
  addDeleteTenant(program, environment)
  addMarkRestored(program, environment)
  addForgetLeftOut(program, environment)
  addExport(program, environment)
  addImport(program, environment)
  addVerify(program, environment)
  addCompact(program, environment)
  addNode(program, environment, done)
  addCluster(program, environment, done)
  addCatalog(program, environment, done)
  addNatsKv(program, environment, done)
  addMqtt(program, environment, done)
  return program
}
