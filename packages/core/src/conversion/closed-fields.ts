/**
 * An empty marker change closes root fields to the actors below a level, whose edits there would not show. The marker's
 * actor is named `joinery:migration:~closed[level,fields]`.
 */
import { type ActorId, type ReplicaId, replicaOf } from '../causality/actor.ts'
import { isMigrationActor, migrationName, migrationReplica } from '../causality/reserved-actors.ts'
import { takesMore } from '../codec/utf8.ts'
import type { Versioned } from '../document/migration-marks.ts'
import { NAME_BYTES_MAX } from '../document/retired-fields.ts'

export interface Closure {
  readonly level: number
  /** Null stands for all fields. */
  readonly fields: readonly string[] | null
}

const PREFIX = '~closed'

/** Closes all fields if their names are too long. */
export function closingReplica({ level, fields }: Closure): ReplicaId {
  const name = PREFIX + JSON.stringify([level, fields])
  return takesMore(name, NAME_BYTES_MAX) ? closingReplica({ level, fields: null }) : migrationReplica(name)
}

/** Returns undefined unless the actor is that of a marker. */
export function closureBy(actor: ActorId): Closure | undefined {
  const name = isMigrationActor(actor) ? migrationName(replicaOf(actor)) : ''
  if (!name.startsWith(PREFIX)) return undefined
  try {
    const [level, fields] = JSON.parse(name.slice(PREFIX.length)) as [unknown, unknown]
    return { level: Number(level) || 0, fields: Array.isArray(fields) ? fields.map(String) : null }
  } catch {
    // This is an ordinary migration with an unusual name.
    return undefined
  }
}

/** Returns the highest level to which markers have closed a document. */
export function closedLevel(doc: Versioned): number {
  return [...doc.version().entries()].reduce((level, [actor]) => Math.max(level, closureBy(actor)?.level ?? 0), 0)
}
