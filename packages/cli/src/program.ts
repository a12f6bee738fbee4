/**
 * The CLI entry point. Each command defines its options in its own file and imports its implementation lazily, so that
 * client commands do not pay for loading server code. Options take precedence over environment variables.
 */

import { Command, CommanderError } from 'commander'
import { addAccess } from './access-command.ts'
import { addAudit } from './audit-command.ts'
import { addCatalog } from './catalog/catalog-command.ts'
import { addCluster } from './cluster/cluster-command.ts'
import { addData } from './data/data-command.ts'
import { addDev } from './dev-command.ts'
import { addDocuments } from './documents-command.ts'
import type { Environment } from './environment.ts'
import { type Failure, UsageError } from './failure.ts'
import { addInit } from './init/init-command.ts'
import { addKeys } from './keys-command.ts'
import { addLimits } from './limits-command.ts'
import { addMcp } from './mcp/mcp-command.ts'
import { addMqtt } from './mqtt/mqtt-command.ts'
import { longFlags } from './nats-kv/go-flags.ts'
import { addNatsKv } from './nats-kv/nats-kv-command.ts'
import { addNode } from './node/node-command.ts'
import { applyFallbacks } from './options.ts'
import { printableText } from './printable.ts'
import { addSchema } from './schemas/schema-command.ts'
import { addServe } from './serve-command.ts'
import { addWebhooks } from './webhooks-command.ts'

/** Runs the command; resolves to the exit status. */
export async function run(args: readonly string[], environment: Environment): Promise<number> {
  let status = 0
  const program = buildProgram(environment, (code) => {
    status = code
  })
  program.hook('preAction', async () => (await import('@joinery/core/format-2')).enableFormat2())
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
  const { describeFailure } = await import('./describe-failure.ts')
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
  addDocuments(program, environment)
  addMcp(program, environment)
  addData(program, environment)
  addNode(program, environment, done)
  addCluster(program, environment, done)
  addCatalog(program, environment, done)
  addNatsKv(program, environment, done)
  addMqtt(program, environment, done)
  return program
}
