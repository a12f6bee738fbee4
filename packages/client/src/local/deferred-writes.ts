/** How a page's write-ahead log lets a replica defer its commits. `browser/write-behind.ts` implements this. */
import type { ActorId, FieldSpecs } from '@joinery/core'
import type { LogWriter } from './log-writer.ts'
import type { LocalChange } from './pending-changes.ts'
import type { ReplicaState } from './replica-state.ts'
import type { Timing } from './retry.ts'
import type { WriteAhead } from './storage-provider.ts'

export interface DeferredWrites extends Pick<LogWriter, 'receive' | 'close'> {
  /** Edits that may already have been sent to the server but are not yet committed to the local storage. */
  readonly ahead: ReadonlySet<LocalChange>
  write(change: LocalChange): void
  endBurst(): void
}

export interface PageWriteAhead extends WriteAhead {
  writeBehind?<S extends FieldSpecs>(tenant: string, id: string, options: WriteBehindOptions<S>): DeferredWrites
  /** Returns the last counter of an actor whose page was left during the burst that `suffix` identifies. */
  endOfBurst?(tenant: string, id: string, actor: ActorId, suffix: string): number | undefined
  updatesLeftBehind?(tenant: string, id: string): Promise<{ readonly updates: Uint8Array[]; clear(): void } | undefined>
}

export interface WriteBehindOptions<S extends FieldSpecs> {
  readonly context: Timing
  readonly copy: {
    readonly state: ReplicaState<S>
    readonly logged: ReplicaState<S>
    drawName(): string
  }
  readonly onStatus: () => void
  readonly log: LogWriter
}
