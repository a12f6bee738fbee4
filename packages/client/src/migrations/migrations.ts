/** The migrations of an open document. */

import type { FieldSpecs, Migration, TypeTable } from '@joinery/core'
import { planOf } from '@joinery/core/internal'
import { refuse } from '@joinery/http-client/common'
import { migrateDocument } from '@joinery/http-client/document-requests'
import type { ClientFeature } from '../client/parts.ts'
import { contentCipherOf } from '../document/context.ts'
import { withCredentials } from '../requests/with-credentials.ts'
import { Migrator } from './migrator.ts'

/** Maximum migration suffixes in an incarnation id. All but the last are kept only for older releases. */
const SUFFIXES_MAX = 6

export const migrations: ClientFeature = {
  migrating(migrations, schema) {
    if ((migrations.at(-1)?.to ?? schema) !== schema) refuse('CLIENT_ARGUMENT', 'the last migration has another schema')
    return { types: typesOfMigrations(migrations), incarnationSuffix: incarnationSuffixOf(migrations) }
  },
  handle(document) {
    const { id, context } = document
    let migrations: readonly Migration[] | undefined
    let state: Migrator<FieldSpecs> | undefined
    const submit = async (change: Uint8Array): Promise<void> => {
      const stored = (await contentCipherOf(context, id)?.migration(change)) ?? change
      await withCredentials(context, (options) => migrateDocument(id, stored, options))
    }
    const start = (): void => {
      if (!migrations) return
      state?.close()
      const { replica } = document
      const types = document.options.types ?? typesOfMigrations(migrations)
      const options = { id, context, types, migrations, replica, submit, onStatus: () => document.touch() }
      state = new Migrator(options)
      // Deferred, because the caller may be rendering.
      void Promise.resolve().then(options.onStatus)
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
