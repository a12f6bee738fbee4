/**
 * After a restore, the first read migrates a document again, which would shut out every copy with the lost migration
 * and the edits that followed it. So a migration that nobody has built on is taken back in favour of such a copy.
 */
import { type ActorId, isReservedActor, isSnapshot, openChange, type VersionVector } from '@joinery/core'
import { hasOwnEdits, writtenFields } from '@joinery/core/internal'
import { type DocumentHead, type LogEntry, readLog } from '@joinery/sync'
import type { ServiceParts } from '../api/assemble.ts'
import type { ExistingDocument, LoadedDocument } from '../documents/loaded-document.ts'
import { rivalsOf } from '../documents/lost-migrations.ts'
import { REPAIR_NODE, replaceContent } from './repair.ts'

/** How long the copies that have a withdrawn migration are kept from bringing it back. */
const WITHDRAWN_MS = 10_000
const ENTRIES_MAX = 1_000

export interface Unused {
  readonly actors: readonly ActorId[]
  /** The document before the first of them. */
  readonly past: ExistingDocument
  readonly head: DocumentHead
}

function isEdit({ change }: LogEntry): boolean {
  if (isSnapshot(change)) return true
  const opened = openChange(change)
  return !isReservedActor(opened.header.actor) && writtenFields(opened).length > 0
}

export class UnusedMigrations {
  readonly #parts: ServiceParts
  readonly #withdrawn = new Set<ActorId>()

  constructor(parts: ServiceParts) {
    this.#parts = parts
  }

  /** Returns the document's rivals of a copy's migrations, if only the copy has edits to lose. */
  async find(current: LoadedDocument | undefined, copy: VersionVector): Promise<Unused | undefined> {
    if (!current?.doc || !hasOwnEdits(copy, current.doc.version())) return undefined
    const { head, doc, arrivals } = current
    const actors = rivalsOf(doc, copy)
    const after = Math.min(...actors.map((actor) => arrivals.versionOf({ actor, counter: 1 }))) - 1
    if (after < 1 || head.version - after > ENTRIES_MAX) return undefined
    const entries = await readLog(this.#parts.store, head, { after })
    const past = entries && !entries.some(isEdit) ? await this.#parts.loader.at(head, after) : undefined
    return past?.doc && { actors, past: { ...past, doc: past.doc }, head }
  }

  /** The document also loses its history, which leads through the migration. The caller holds its lock. */
  async withdraw({ actors, past, head }: Unused): Promise<void> {
    const { store, registry, scheduler, hooks, nowMs } = this.#parts
    const { key, version } = head
    const remains = { key, head, version, lastLost: version, tombstone: undefined, isTombstoneLost: false }
    const content = { ...past, isComplete: false }
    const repaired = await replaceContent(store, remains, { content, node: REPAIR_NODE, nowMs: nowMs() })
    for (const actor of actors) {
      this.#withdrawn.add(actor)
      scheduler.after(WITHDRAWN_MS, () => this.#withdrawn.delete(actor))
    }
    registry.drop(key)
    registry.live(key)?.jump(repaired)
    hooks.notify('afterRepair', repaired)
  }

  /** Whether a copy has a migration that was withdrawn just now. */
  isWithdrawnFrom(copy: VersionVector): boolean {
    return this.#withdrawn.values().some((actor) => copy.get(actor) > 0)
  }
}
