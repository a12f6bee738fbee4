/** Brings an open document up to its migrations and its seed. The code that runs them comes with their definitions. */

import type { FieldSpecs, Schema, Seed, TypeTable } from '@joinery/core'
import {
  type ConversionHost,
  type Converter,
  joinSuffixes,
  type MigrationFailure,
  type MigrationRun,
  planOf,
  type StoredCopy,
  typesOfMigrations,
  type Unsent,
} from '@joinery/core/internal'
import { ClientError } from '@joinery/http-client/common'
import { downloadDocument, migrateDocument } from '@joinery/http-client/document-requests'
import type { ClientFeature } from '../client/parts.ts'
import { contentCipherOf, type ReplicaOptions } from '../document/context.ts'
import { mayWrite } from '../local/may-write.ts'
import { connectWaitMs } from '../local/retry.ts'
import type { DocReplica } from '../local/storage-provider.ts'
import { withCredentials } from '../requests/with-credentials.ts'

/** By the code of the server's problem, or else by that of the error. */
const FAILURES: Readonly<Record<string, MigrationFailure>> = {
  CLIENT_ARGUMENT: 'invalid',
  CLIENT_CLOSED: 'closed',
  PERMISSION_DENIED: 'denied',
  CLIENT_OFFLINE: 'later',
  // The server may not have stored every change that the migration was computed from.
  PRECONDITION_FAILED: 'later',
  CLIENT_BAD_ANSWER: 'unreadable',
}

export const migrations: ClientFeature = {
  migrating: migratingOptions,
  handle(document) {
    const { id, context } = document
    let state: MigrationRun<ClientError> | undefined
    let planned: Seed | undefined
    let convert: Converter | undefined
    const start = (): void => {
      const { schema, seed, type } = document.replicas.options
      const { migrations = [] } = schema
      planned = seed
      // Only a back end begins a document without its seed, and it cannot write an encrypted one.
      const seeds = seed && type === 'doc' && !contentCipherOf(context, id) ? [seed] : []
      const plans = [...migrations, ...seeds].map(planOf)
      state?.close()
      const { replica } = document
      const onStatus = (): void => document.touch()
      const host = hostOf(document.options, replica, onStatus)
      state = plans[0]?.start(plans, host)
      convert = plans[0]?.converter?.(plans, host)
      if (!state) return
      // Deferred, because the caller may be rendering.
      void Promise.resolve().then(onStatus)
      if (replica.isReady && state.isBehind) document.loading.reopen()
    }
    return {
      get migration() {
        return state
      },
      open() {
        if (!state) start()
      },
      convert: (obstacle) => convert?.(obstacle),
      onSwitch: start,
      touch: () => (planned === document.replicas.options.seed ? state?.touch() : start()),
      close: () => state?.close(),
    }
  },
}

type Options = Pick<ReplicaOptions<FieldSpecs>, 'id' | 'context' | 'schema' | 'types'>

/** Returns the converter for a replica without a handle. The keys of an encrypted document come with its handle. */
export function converterOf(options: Options, replica: DocReplica<FieldSpecs>): Converter | undefined {
  const plans = contentCipherOf(options.context, options.id) ? [] : (options.schema.migrations?.map(planOf) ?? [])
  return plans[0]?.converter?.(
    plans,
    hostOf(options, replica, () => {}),
  )
}

function hostOf(
  { id, context, schema, types }: Options,
  replica: DocReplica<FieldSpecs>,
  onStatus: () => void,
): ConversionHost<ClientError> {
  const cipher = () => contentCipherOf(context, id)
  const send = (change: Uint8Array, level?: number): Promise<void> =>
    withCredentials(context, (options) => migrateDocument(id, change, options, level))
  const encrypt = async (change: Uint8Array, isHeld?: true) => cipher()?.migration(change, isHeld) ?? change
  return {
    replica,
    types: types ?? typesOfMigrations(schema.migrations ?? []),
    mayWrite: () => !replica.access || mayWrite(replica.access),
    submit: async (change, isHeld) => send(await encrypt(change, isHeld)),
    invalid: (message, cause) => new ClientError('CLIENT_ARGUMENT', message, { cause }),
    failureOf,
    warn: (problem, cause) => console.warn(`Joinery: in document "${id}", ${problem}:`, cause),
    retryLater: (failures, run) => context.host.setTimer(connectWaitMs(context, failures), run),
    onStatus,
    lock: () => context.tabs?.lock?.(`convert/${id}`),
    unsent: () => (cipher() ?? replica).unsent?.() as Promise<Unsent>,
    send,
    stored: () => (cipher()?.stored().replica ?? replica) as StoredCopy,
    download: () => withCredentials(context, (options) => downloadDocument(id, options)),
    decrypt: async (snapshot) => cipher()?.snapshot(snapshot, true) ?? snapshot,
    encrypt: (change) => encrypt(change, true),
    stash: (edit) => void replica.stash?.([cipher()?.seal(edit) ?? edit]),
  }
}

function failureOf(error: unknown): MigrationFailure | undefined {
  if (!(error instanceof ClientError)) return undefined
  return FAILURES[error.problem?.code ?? ''] ?? FAILURES[error.code] ?? 'refused'
}

/** Returns what a schema's migrations require of a replica: their types, and the mark of a document that needs none. */
export function migratingOptions({ migrations }: Schema): { types: TypeTable; incarnationSuffix: string } | undefined {
  if (!migrations) return undefined
  const incarnationSuffix = joinSuffixes(migrations.map((each) => planOf(each).suffix))
  return { types: typesOfMigrations(migrations), incarnationSuffix }
}
