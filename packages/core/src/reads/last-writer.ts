import { dotActor } from '../causality/dot.ts'
import * as $ from '../kernel/members.ts'
import { Register } from '../kernel/registers/register.ts'
import { replicaOfWrite } from '../kernel/registers/writes.ts'

/** Returns the replica that wrote a register's value. Undefined for an empty register and for other types. */
export function lastWriterOf(field: unknown): string | undefined {
  if (!(field instanceof Register) || field.state.dot === 0) return undefined
  return replicaOfWrite(field.state.by, field[$.place].site.actors.id(dotActor(field.state.dot)))
}
