/**
 * Formats actionable errors as a message plus advice. Loaded only after a failure, because it imports the error classes
 * of all packages.
 */
import { ControlVersionError } from '@joinery/control'
import { Refusal, StartError } from '@joinery/http'
import { MqttError } from '@joinery/mqtt/errors'
import { NatsKvError } from '@joinery/nats-kv/errors'
import { NodeError, NodeRefusal, PlacementError } from '@joinery/node'
import { ServerStartError } from '@joinery/server/start-error'
import { DataError } from '@joinery/storage/archive'
import { StoreUrlError } from '@joinery/storage/url'
import { DamagedRecordError, DamagedStoreError, MissingDriverError, StoreError } from '@joinery/sync'
import { TransportError } from '@joinery/transport/nodes'
import { HostRefusal } from '../remote/host-api.ts'
import { DamagedDataError } from './damage.ts'
import type { Failure } from './failure.ts'

const storeAdvice: Partial<Record<StoreError['code'], string>> = {
  STORE_LOCKED:
    'A store (with PostgreSQL, each owner slot) can be used by only one process at a time: stop the server or command that is using it, then try again.',
  STORE_FORMAT:
    'Check that --store points to a Joinery store, and that this version of joinery is not older than the one that wrote it.',
  STORE_FULL: 'Free up disk space. No acknowledged writes were lost.',
  STORE_IO:
    'For a database or bucket, check its address and its log. For a directory, check its permissions, the free space and the disk.\n  Even reading a store requires write access to its directory; if the directory is read-only, use a copy.',
  STORE_GONE: 'Find out what removed the store files. Stop every program that uses a store before you replace it.',
  STORE_ARGUMENT: 'See joinery serve --help for the addresses that --store accepts.',
  STORE_UNFINISHED: 'Run the same migrate or restore command again to complete it, or remove the store.',
}

const INSTALL = 'Install it next to joinery; add -g if joinery is installed globally.'

const DAMAGED =
  'Restore a backup into a new store with joinery restore, or start the node with --rebuild to fetch all data from the other nodes.'

/** Advice and exit status by error code. The status tells scripts to retry, check the data, or change the target. */
const dataAdvice: Readonly<Record<DataError['code'], readonly [string, number]>> = {
  DATA_TARGET_IS_SOURCE: ['Specify a destination store that differs from the source.', 2],
  DATA_NOT_BACKUP: ['Use joinery import, which adds documents to a store.', 2],
  DATA_NOT_FOUND: ['Check the tenant and document ids. Run joinery docs ls to list documents on a running server.', 1],
  DATA_DIFFERS: ['Stop every program that writes to either store, then run the same command again.', 3],
  DATA_DAMAGED: ['Nothing after that line was read. Use another copy of the file.', 3],
  DATA_TRUNCATED: ['The file is incomplete: copying or writing it was interrupted. Use another copy.', 3],
  DATA_FORMAT: [
    'Check that the file is an archive and not empty. Use a version of joinery at least as new as the one that wrote it.',
    3,
  ],
  DATA_TARGET_NOT_EMPTY: ['Specify an empty store; nothing was written to this one.', 4],
  DATA_EXISTS: [
    'Use --existing skip to keep the documents already in the store. This also completes an interrupted import.',
    4,
  ],
  DATA_INTERRUPTED: ['Run the same command again to resume. For an import, add --existing skip.', 130],
}

/** Advice for node and transport errors, including error responses from a running node. */
const nodeAdvice: Readonly<Record<string, string>> = {
  NODE_NOT_RUNNING: 'Start the node with joinery node start, and pass the same --store or --control here.',
  NODE_DOCUMENT_MISSING: 'List documents with joinery node ls, or create one with joinery node set.',
  TOKEN_TIMEOUT: 'Try again, or use the node that issued the token.',
  TOKEN_INVALID: 'Pass the output of joinery node set --print-token from the same cluster.',
  NODE_NOT_REPLICATED: 'Run joinery node status to see which other nodes are connected.',
  NODE_NOT_HANDED_OVER:
    'The node is still running. Run joinery node status to list connected nodes, or use --force to leave anyway.',
  NODE_STORE_SHARED: 'Use --store sqlite:PATH or leveldb:DIR.',
  NODE_KEY_FILE:
    'Create keys and secrets with joinery node keygen, which never overwrites a file. Each line of a node list must be NAME ed25519:KEY.',
  PLACEMENT_INVALID: 'Nothing was changed. Run joinery node status to see the rules, nodes and regions.',
  PLACEMENT_NO_OWNER: 'Run joinery node status to see which nodes are down.',
  PLACEMENT_UNCONFIRMED: 'Read the document before you repeat the change, because it may have been stored.',
  PLACEMENT_CONFINED: 'Use one of the nodes that joinery node owners lists for the document.',
  TRANSPORT_ADDRESS: 'Use tcp://HOST:PORT, ws://HOST:PORT/PATH or wss://HOST/PATH.',
  TRANSPORT_UNAVAILABLE:
    'Set --listen (or --libp2p) to an unused address on this machine; use --advertise for the address that other nodes dial.',
  TRANSPORT_LIBP2P_MISSING: INSTALL,
}

function storeAdviceFor(error: StoreError): string | undefined {
  if (error instanceof MissingDriverError) return INSTALL
  if ('advice' in error && typeof error.advice === 'string') return error.advice
  return error instanceof DamagedStoreError ? DAMAGED : storeAdvice[error.code]
}

/** Returns the message and exit status for an error. An unexpected error is shown with its stack. */
export function describeFailure(error: unknown): Failure {
  if (error instanceof StoreUrlError) return failure(error.message, error.advice, 2)
  if (error instanceof ControlVersionError) return failure(error.message, error.advice, 1)
  if (error instanceof DamagedDataError) return failure(error.message, error.advice, 3)
  if (error instanceof DamagedRecordError) return withCode(error, 'Run joinery verify for recovery steps.', 3)
  if (error instanceof DataError) {
    const [advice, exitCode] = dataAdvice[error.code]
    return withCode(error, 'advice' in error ? String(error.advice) : advice, exitCode)
  }
  if (error instanceof StoreError) return withCode(error, storeAdviceFor(error))
  if (
    error instanceof NodeError ||
    error instanceof TransportError ||
    error instanceof NodeRefusal ||
    error instanceof PlacementError
  ) {
    return withCode(error, nodeAdvice[error.code])
  }
  const isAdvised = [StartError, ServerStartError, MqttError, NatsKvError, HostRefusal, Refusal].some(
    (type) => error instanceof type,
  )
  if (isAdvised) return withCode(error as HostRefusal, (error as HostRefusal).advice)
  if (isNatsMissing(error)) return failure(`the NATS client is not installed: npm install ${NATS_CLIENT}`, INSTALL)
  return failure(error instanceof Error ? (error.stack ?? error.message) : String(error))
}

function withCode(
  { message, code }: { readonly message: string; readonly code: string },
  advice?: string,
  exitCode?: number,
): Failure {
  return failure(`${message} (${code})`, advice, exitCode)
}

function failure(message: string, advice?: string, exitCode = 1): Failure {
  return { text: `joinery: ${message}${advice ? `\n  ${advice}` : ''}`, exitCode }
}

const NATS_CLIENT = '@nats-io/transport-node @nats-io/jetstream @nats-io/kv'

function isNatsMissing(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  return (error as NodeJS.ErrnoException).code === 'ERR_MODULE_NOT_FOUND' && error.message.includes("'@nats-io/")
}
