/** Derives `doc.status` from the document's active replica. */

import type { FieldSpecs, Schema } from '@joinery/core'
import { isClosed, schemaLevel, showsOnlySeed } from '@joinery/core/internal'
import { type ClientError, quotaError } from '@joinery/http-client/common'
import { refusedError } from '../common/refused-error.ts'
import type { DocReplica } from '../local/storage-provider.ts'
import type { MigrationStatus } from './handle-part.ts'
import type { DocStatus } from './types.ts'

export type ClientConnection = 'connecting' | 'online' | 'offline'

export class StatusReader<S extends FieldSpecs> {
  /** Backs `status.known`, which never reverts to false. */
  #known = false
  #error: { readonly of: unknown; readonly is: ClientError } | undefined

  read(
    replica: DocReplica<S>,
    schema: Schema<S>,
    connection: ClientConnection,
    loadError: ClientError | undefined,
    migrator: MigrationStatus | undefined,
  ): DocStatus {
    this.#known ||= replica.isLive || (replica.isReady && !showsOnlySeed(replica.doc))
    // In an encrypted document, the server closes more than the schema shows.
    const needsReload =
      (replica.refusal?.code === 'outdated' && !replica.refusal.cause) ||
      isClosed(replica.doc, schemaLevel(schema), Object.keys(schema.fields))
    const progress = replica.isLive ? 'live' : 'connecting'
    return {
      connection: loadError || replica.refusal ? 'refused' : connection === 'online' ? progress : connection,
      known: this.#known,
      pending: replica.unsaved ?? replica.pending,
      storedAtMs: replica.storedAtMs,
      durable: replica.undurable,
      lastError: loadError ?? migrator?.error ?? this.refusalError(replica) ?? migrator?.failure,
      ...(migrator && { needsMigration: migrator.isBehind }),
      ...(needsReload && { needsReload }),
      refused: replica.refusedCount,
    }
  }

  /** Returns the error for the current refusal, cached so that its identity is stable. */
  refusalError(replica: DocReplica<S>): ClientError | undefined {
    const { refusal, refusedCount, held, access } = replica
    const of = refusal ?? (refusedCount > 0 ? replica.refused[0] : (held ?? access?.lacking))
    if (of === undefined) return undefined
    if (this.#error?.of !== of) {
      const reason = typeof of === 'string' ? { code: 'missing_dependencies', message: of } : of
      this.#error = { of, is: of === held ? quotaError(held) : refusedError(reason) }
    }
    return this.#error.is
  }
}
