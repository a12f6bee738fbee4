/** Brings an open document up to its migrations and its seed. The code that runs them comes with their definitions. */

import type { FieldSpecs, Schema, Seed } from '@joinery/core'
import {
  type Converter,
  type Migrating,
  type MigrationClient,
  type MigrationFailure,
  type MigrationPlan,
  type MigrationRun,
  planOf,
  usesMigrations,
  usesSeeds,
} from '@joinery/core/internal'
import { ClientError } from '@joinery/http-client/common'
import { downloadDocument, migrateDocument } from '@joinery/http-client/document-requests'
import type { ClientFeature } from '../client/parts.ts'
import { contentCipherOf, type ReplicaOptions } from '../document/context.ts'
import type { LiveDocument } from '../document/handle.ts'
import type { HandlePart } from '../document/handle-part.ts'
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
    let part: HandlePart | undefined
    return {
      // A seed may be defined only for a later `client.open`.
      open() {
        if (part || !(usesMigrations || usesSeeds)) return
        part = partOf(document)
        document.parts.push(part)
      },
    }
  },
}

function partOf(document: LiveDocument<FieldSpecs>): HandlePart {
  const { id, context } = document
  let state: MigrationRun<ClientError> | undefined
  let planned: Seed | undefined
  let convert: Converter | undefined
  const start = (): void => {
    const { schema, seed, type } = document.replicas.options
    planned = seed
    // Only a back end begins a document without its seed, and it cannot write an encrypted one.
    const seeds = seed && type === 'doc' && !contentCipherOf(context, id) ? [seed] : []
    const plans = [...plansOf(schema), ...seeds.map(planOf)]
    state?.close()
    const { replica } = document
    const onStatus = (): void => document.touch()
    const client = clientOf(document.options, replica, onStatus)
    state = plans[0]?.start(plans, client)
    convert = plans[0]?.converter?.(plans, client)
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
}

type Options = Pick<ReplicaOptions<FieldSpecs>, 'id' | 'context' | 'schema' | 'types'>

/** Returns the converter for a replica without a handle. The keys of an encrypted document come with its handle. */
export function converterOf(options: Options, replica: DocReplica<FieldSpecs>): Converter | undefined {
  if (!usesMigrations) return undefined
  const plans = contentCipherOf(options.context, options.id) ? [] : plansOf(options.schema)
  return plans[0]?.converter?.(
    plans,
    clientOf(options, replica, () => {}),
  )
}

function clientOf(
  { id, context, types }: Options,
  replica: DocReplica<FieldSpecs>,
  onStatus: () => void,
): MigrationClient<ClientError> {
  return {
    replica,
    types,
    mayWrite: () => !replica.access || mayWrite(replica.access),
    cipher: () => contentCipherOf(context, id),
    send: (change, level) => withCredentials(context, (options) => migrateDocument(id, change, options, level)),
    download: () => withCredentials(context, (options) => downloadDocument(id, options)),
    invalid: (message, cause) => new ClientError('CLIENT_ARGUMENT', message, { cause }),
    failureOf,
    warn: (problem, cause) => console.warn(`Joinery: in document "${id}", ${problem}:`, cause),
    retryLater: (failures, run) => context.host.setTimer(connectWaitMs(context, failures), run),
    onStatus,
    lock: () => context.tabs?.lock?.(`convert/${id}`),
  }
}

function failureOf(error: unknown): MigrationFailure | undefined {
  if (!(error instanceof ClientError)) return undefined
  return FAILURES[error.problem?.code ?? ''] ?? FAILURES[error.code] ?? 'refused'
}

/** Returns what a schema's migrations require of a replica: their types, and the mark of a document that needs none. */
export function migratingOptions(schema: Schema): Migrating | undefined {
  if (!usesMigrations) return undefined
  const plans = plansOf(schema)
  return plans[0]?.migrating?.(plans)
}

const plansOf = ({ migrations = [] }: Schema): MigrationPlan[] => migrations.map(planOf)
