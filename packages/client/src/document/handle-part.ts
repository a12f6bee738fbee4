/** What one feature adds to one document handle. Its functions are called without `this`. */
import type { FieldSpecs, Path, RootFields } from '@joinery/core'
import type { MigrationRun } from '@joinery/core/internal'
import type { ClientError } from '@joinery/http-client/common'
import type { HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
import type { ReplicaOptions } from './context.ts'
import type { DocPresence } from './presence-types.ts'
import type { DocUndo, EditOptions } from './types.ts'

type Events = ReplicaOptions<FieldSpecs>

export interface HandlePart extends Partial<Pick<Events, 'onPeers' | 'onEvent' | 'convert'>> {
  readonly presence?: DocPresence
  readonly migration?: MigrationStatus | undefined
  undo?(): DocUndo
  select?(what: Path | ((root: RootFields<FieldSpecs>) => unknown), listener: (value: unknown) => void): () => void
  history?(query: HistoryQuery): Promise<HistoryPage>
  /** Called for each `client.open`. */
  open?(): void
  /** Called once a replica has loaded. `ready` waits for the result. */
  load?(): Promise<void>
  /** Wraps the making of a change. */
  change?(run: () => boolean, options: EditOptions): boolean
  /** Wraps the call of the application's listeners. */
  emit?(run: () => void, ...event: Parameters<Events['onChange']>): void
  /** Called when the connection or the document may have changed. */
  touch?(): void
  /** Called when another user has signed in. */
  changeUser?(): void
  /** Called once that user's copy is shown. */
  onSwitch?(): void
  /** The replica stays open until the result has resolved. */
  close?(): Promise<void> | void
}

export type MigrationStatus = Omit<MigrationRun<ClientError>, 'touch' | 'close'>
