/** The migrations of an open document. The code that runs them is loaded on demand, to keep the bundle small. */
import type { FieldSpecs, Migration, TypeTable } from '@joinery/core'
import { planOf } from '@joinery/core/internal'
import type { ClientError } from '@joinery/http-client/common'
import { mayWrite } from '../document/access.ts'
import { loadLater } from '../full/load-later.ts'
import { showsOnlySeed } from '../local/replica-state.ts'
import { connectWaitMs } from '../local/retry.ts'
import type { Migrator, MigratorOptions, MigratorTools } from './migrator.ts'

/** Maximum migration suffixes in an incarnation id. All but the last are kept only for older releases. */
const SUFFIXES_MAX = 6

const tools: MigratorTools = { connectWaitMs, mayWrite, planOf, showsOnlySeed }

export type MigrationState = Pick<Migrator<FieldSpecs>, 'isBehind' | 'isWaiting' | 'touch' | 'close'> &
  Partial<Pick<Migrator<FieldSpecs>, 'error'>> & { failure?: ClientError | undefined }

/** Starts loading the migrator and returns a placeholder state. `onLoad` receives the real one. */
export function loadMigrator<S extends FieldSpecs>(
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
    void loadLater(() => import('./migrator.ts'))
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
