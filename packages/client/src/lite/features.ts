/** The features that `createClient` of `@joinery/client/lite` accepts. None of them loads code on demand. */
import { byRecord } from '@joinery/core/internal/narrow-reads'
import { deleteDocument, migrateDocument, readHistory } from '@joinery/http-client/document-requests'
import { shortBundles as codec } from '@joinery/sync/internal'
import { trackWith } from '../binding/readers.ts'
import type { ClientFeature } from '../client/parts.ts'
import { historyWith } from '../history/history.ts'
import { migrationsWith } from '../migrations/migrations.ts'
import { Migrator } from '../migrations/migrator.ts'
import { outboxOf } from '../outbox/outbox.ts'
import { presence as presenceHooks } from '../presence/presence.ts'
import { recoveryWith } from '../recovery/recovery.ts'
import { discard, retryFirst, unfork } from '../recovery/settle.ts'
import { removalWith } from '../removal/removal.ts'
import { renewal as renewalHooks } from '../renewal/renewal.ts'
import { seeds as seedsHooks } from '../seeds/seeds.ts'
import { selectorsWith } from '../selectors/selectors.ts'
import { undo as undoHooks } from '../undo/undo.ts'

/** A part of the client that a page carries only if it is listed in `features`. */
export interface Feature {
  /** The name under which the feature is exported. */
  readonly feature: string
  /** @internal */
  readonly hooks: () => ClientFeature
}

/** Provides `doc.presence`. */
export const presence: Feature = { feature: 'presence', hooks: () => presenceHooks }

/** Provides `doc.undo`, which the bindings for editors and text fields also use. */
export const undo: Feature = { feature: 'undo', hooks: () => undoHooks }

/** Provides `doc.select`. The bindings for React, Vue and Svelte do not need it. */
export const selectors: Feature = { feature: 'selectors', hooks: () => selectorsWith(() => trackWith(byRecord)) }

/** Enables the `seed` option of `client.open`. */
export const seeds: Feature = { feature: 'seeds', hooks: () => seedsHooks }

/** Enables the `migrations` option of `client.open`. */
export const migrations: Feature = {
  feature: 'migrations',
  hooks: () => migrationsWith(async () => ({ Migrator }), migrateDocument),
}

/** Provides `doc.history`. */
export const history: Feature = { feature: 'history', hooks: () => historyWith(readHistory) }

/** Sends the stored edits of closed documents, counts them in `client.status`, and provides `client.unsent`. */
export const outbox: Feature = { feature: 'outbox', hooks: () => ({ start: outboxOf }) }

/**
 * Discards refused edits or retries them one by one, corrects edits that were made under a wrong clock, and returns
 * documents to a server that has lost them.
 */
export const recovery: Feature = {
  feature: 'recovery',
  hooks: () => recoveryWith(async () => ({ discard, retryFirst, unfork })),
}

/** Provides `client.delete` and `client.forget`, and removes documents from the device after long disuse. */
export const removal: Feature = { feature: 'removal', hooks: () => removalWith(deleteDocument) }

/** Renews a token before it expires. Without it, the client reconnects when its token has expired. */
export const renewal: Feature = { feature: 'renewal', hooks: () => renewalHooks }

/** Encodes each change relative to the previous one, which reduces the traffic of typing. */
export const shortBundles: Feature = { feature: 'shortBundles', hooks: () => ({ shortBundles: codec }) }
