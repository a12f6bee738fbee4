/** The options of the commands that run a node. */
import type { Command } from 'commander'
import { UsageError } from '../failures/failure.ts'
import { collect, collectAll, type LogLevel, logLevelFlag } from '../options/options.ts'
import type { PeeringOptions } from './peering.ts'
import { type TuningFlags, tuningFlags } from './tuning-flags.ts'

const DEFAULT_LISTEN = 'tcp://127.0.0.1:7420'
export const DEFAULT_CLUSTER = 'joinery'

export interface NodeOptions extends PeeringOptions, TuningFlags {
  readonly join: readonly string[]
  readonly store: string
  /** Replace a damaged store, and fetch its data from the other nodes. */
  readonly rebuild?: boolean
  readonly logLevel: LogLevel
}

/** Adds the options that configure connections to other nodes. */
export function linkFlags(command: Command): Command {
  command
    .option(
      '--region <region>',
      'region of this node; nodes prefer peers in their own region (env REGION, default "default")',
    )
    .option(
      '--cluster <name>',
      `name of the cluster; nodes of other clusters are rejected (env CLUSTER, default ${DEFAULT_CLUSTER})`,
    )
    .option(
      '--listen <address>',
      `address to listen on for peers: tcp://HOST:PORT or ws://HOST:PORT/PATH, at most one of each (env LISTEN, default ${DEFAULT_LISTEN})`,
      collect,
    )
    .option('--advertise <address>', 'address that other nodes use, if it differs from --listen (env ADVERTISE)')
    .option('--key <file>', 'private key of this node; needs --nodes (env NODE_KEY)')
    .option(
      '--nodes <file>',
      'nodes that may connect, one NAME ed25519:KEY per line; reloaded when it changes (env NODES)',
    )
    .option('--secret <file>', 'shared cluster secret, instead of keys or in addition to them (env SECRET_FILE)')
    .option(
      '--sign',
      'sign changes and reject unsigned ones; use it on all nodes of a cluster or on none (env SIGN=true)',
      false,
    )
    .option(
      '--signers <file>',
      'file of trusted signing keys, by default the --nodes file; never remove a key from it (env SIGNERS)',
    )
  return logLevelFlag(tuningFlags(command))
}

export function peeringFlags(command: Command, defaultStore: string): Command {
  return linkFlags(
    command
      .option('--name <name>', 'name of this node, unique in the cluster (env NODE)')
      .option(
        '--join <address>',
        'address of a cluster node to connect to; repeatable (env JOIN, comma-separated)',
        collectAll,
      )
      .option('--store <url>', `sqlite:PATH, leveldb:DIR or memory: (env STORE, default ${defaultStore})`)
      .option('--rebuild', 'if the store is damaged, move its files aside and fetch all data from other nodes'),
  )
}

/** Returns the node name, or throws a `UsageError` that mentions `option` if it is missing. */
export function requireName(name: string | undefined, option = '--name'): string {
  if (name !== undefined && name !== '') return name
  throw new UsageError('a node name is required', `Specify ${option}, or set NODE.`)
}
