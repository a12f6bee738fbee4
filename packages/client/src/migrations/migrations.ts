/** The migrations of an open document. */

import type { FieldSpecs, Migration, TypeTable } from '@joinery/core'
import { planOf } from '@joinery/core/internal'
import { type ClientError, refuse } from '@joinery/http-client/common'
import type { migrateDocument } from '@joinery/http-client/document-requests'
import type { ClientFeature } from '../client/parts.ts'
import { contentCipherOf } from '../document/context.ts'
import type { MigrationStatus } from '../document/handle-part.ts'
import { mayWrite } from '../local/may-write.ts'
import { showsOnlySeed } from '../local/replica-state.ts'
import { connectWaitMs } from '../local/retry.ts'
import { withCredentials } from '../requests/with-credentials.ts'
import type { Migrator, MigratorOptions, MigratorTools } from './migrator.ts'

/** Maximum migration suffixes in an incarnation id. All but the last are kept only for older releases. */
const SUFFIXES_MAX = 6

const tools: MigratorTools = { connectWaitMs, mayWrite, planOf, showsOnlySeed }

type MigrationState = MigrationStatus & Pick<Migrator<FieldSpecs>, 'touch' | 'close'>

type LoadMigrator = () => Promise<{ readonly Migrator: typeof Migrator }>

export function migrationsWith(code: LoadMigrator, send: typeof migrateDocument): ClientFeature {
  return {
    migrating(migrations, schema) {
      if ((migrations.at(-1)?.to ?? schema) !== schema)
        refuse('CLIENT_ARGUMENT', 'the last migration has another schema')
      return { types: typesOfMigrations(migrations), incarnationSuffix: incarnationSuffixOf(migrations) }
    },
    handle(document) {
      const { id, context } = document
      let migrations: readonly Migration[] | undefined
      let state: MigrationState | undefined
      const submit = async (change: Uint8Array): Promise<void> => {
        const stored = (await contentCipherOf(context, id)?.migration(change)) ?? change
        await withCredentials(context, (options) => send(id, stored, options))
      }
      const start = (): void => {
        if (!migrations) return
        state?.close()
        const { replica } = document
        const types = document.options.types ?? typesOfMigrations(migrations)
        const options = { id, context, types, migrations, replica, submit, onStatus: () => document.touch() }
        state = loadMigrator(code, options, (loaded) => {
          state = loaded
        })
        if (replica.isReady && state.isBehind) document.loading.reopen()
      }
      return {
        get migration() {
          return state
        },
        open(options) {
          migrations ??= options.migrations
          if (!state) start()
        },
        onSwitch: start,
        touch: () => state?.touch(),
        close: () => state?.close(),
      }
    },
  }
}

/** Starts loading the migrator and returns a placeholder state. `onLoad` receives the real one. */
function loadMigrator<S extends FieldSpecs>(
  code: LoadMigrator,
  options: MigratorOptions<S>,
  onLoad: (migrator: MigrationState) => void,
): MigrationState {
  const { replica, context, migrations, onStatus } = options
  const blank = showsOnlySeed(replica.doc) ? replica.doc.incarnation : undefined
  let isClosed = false
  let cancel: (() => void) | undefined
  const state: MigrationState = {
    get isBehind() {
      return !showsOnlySeed(replica.doc) && migrations.at(-1)?.isDone(replica.doc) === false
    },
    get isWaiting() {
      return this.failure === undefined || this.isBehind
    },
    touch() {},
    close() {
      isClosed = true
      cancel?.()
    },
  }
  const load = (failures: number): void => {
    void code()
      .then(
        ({ Migrator }) => isClosed || onLoad(new Migrator(options, tools, blank)),
        (error: ClientError) => {
          state.failure = error
          if (!isClosed) cancel = context.host.setTimer(connectWaitMs(context, failures), () => load(failures + 1))
        },
      )
      .then(onStatus)
  }
  load(0)
  return state
}

/** Returns the incarnation suffix that marks a new document as not needing these migrations. */
export function incarnationSuffixOf(migrations: readonly Migration[] = []): string {
  return migrations
    .slice(-SUFFIXES_MAX)
    .map((migration) => planOf(migration)?.suffix)
    .join('')
}

/** Returns a type table for all types used before, between and after the migrations. */
export function typesOfMigrations(migrations: readonly Migration[]): TypeTable {
  return (tag, place) =>
    migrations.reduce<ReturnType<TypeTable>>((made, { types }) => made ?? types(tag, place), undefined)
}
