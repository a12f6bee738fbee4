/** The hooks through which a feature deals with documents that the store has lost, wholly or in part. */
import type { DocumentHead, DocumentKey, Opened, Subscribe } from '@joinery/sync'
import type { Permission } from '../permissions/permission.ts'
import type { Caller, Since } from '../types.ts'
import type { FoundDocument } from './loaded-document.ts'

/** The fields of a subscribe request that are needed to open a document. */
export type Wanted = Pick<Subscribe, 'id' | 'type' | 'actor' | 'from'>

/** A subscribe request, its sender, and the document as the store has it. */
export interface Opening extends Wanted {
  readonly key: DocumentKey
  readonly principal: Caller
  readonly permission: Permission
  readonly found: FoundDocument | undefined
}

/** The first four are called under the document's lock. */
export interface Losses {
  /** Opens a placeholder for a document that is known to be damaged. Returns undefined for other documents. */
  standIn(caller: Caller, wanted: Wanted): Promise<Opened | undefined>
  /** Called before a client without access is refused. */
  denied(opening: Opening): Promise<void>
  /**
   * Returns a value if the client must set its copy aside, because that may be the last of something lost.
   * @param obstacle why the client would otherwise be refused.
   */
  unmergeable(opening: Opening): Promise<string | undefined>
  /** Compares a subscribed client's copy with the document, and amends the reply. Throws `SessionRefusal`. */
  compare(opening: Opening): Promise<Partial<Opened>>
  /** Whether a backup may have omitted a missing document. @param isCopy false if a client creates it. */
  isLeftOut(key: DocumentKey, isCopy: boolean): Promise<boolean>
  /** Whether the store is known to have all changes of access up to a time, although it has lost edits. */
  hasAccessAt(timeMicros: number): boolean
  /** Called with a version that a client names, which may show that the store has gone back. */
  shown(caller: Caller, key: DocumentKey, head: DocumentHead | undefined, since: Since): void
  /** Called when the server has itself seen a later version than the store has. */
  wentBack(): void
}
