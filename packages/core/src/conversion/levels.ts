/** A schema's level is the number of its migrations. An actor's epoch begins with the level at which it writes. */
import type { ActorId } from '../causality/actor.ts'

/** The level of programs that know no application's schema, and whose edits are therefore never outdated. */
export const ANY_LEVEL: number = 36 ** 2 - 1

interface Leveled {
  readonly migrations?: readonly unknown[]
  readonly level?: number
}

export const schemaLevel = ({ migrations, level }: Leveled): number => level ?? migrations?.length ?? 0

/** Returns a copy of a schema that writes at a level without having its migrations. */
export const withLevel = <S extends Leveled>(schema: S, level: number): S => ({ ...schema, level })

export const levelOf = (actor: ActorId): number =>
  Number.parseInt(/~migr([0-9a-z]{2}).{10}$/.exec(actor)?.[1] ?? '0', 36)

/** Marks a newly drawn actor, of whose epoch 60 bits stay random. Level 0 has no mark. */
export const atLevel = (actor: ActorId, level: number): ActorId =>
  level > 0 ? (`${actor.slice(0, -16)}migr${level.toString(36).padStart(2, '0')}${actor.slice(-10)}` as ActorId) : actor
