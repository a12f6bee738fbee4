/** Removes the value of a register. */
import type { JsonValue } from '../codec/json.ts'
import * as $ from '../kernel/members.ts'
import { isUnwritten, type Register, UNWRITTEN } from '../kernel/registers/register.ts'
import { after } from '../kernel/registers/writes.ts'
import type { LwwRegister } from '../types/lww-register.ts'

/**
 * Makes an `lww` field read as its default again, or as undefined if it has none. Call it inside a change. A
 * concurrent write wins.
 */
export function unset<T extends JsonValue>(register: LwwRegister<T>): void {
  register[$.requireOpen]()
  if (isUnwritten(register.state)) return
  if (register[$.place].removable) register.observedReset()
  else (register as LwwRegister).set(null, { replica: UNWRITTEN, timeMicros: earliestTime(register) })
}

/** The earliest time that replaces the value. It is never that of the change, whose later writes could lose the tie. */
function earliestTime(register: Register): number {
  const time = after(register.state.time)
  return time === register[$.place].site.time() ? after(time) : time
}
