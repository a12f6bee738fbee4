/** The register types: those whose whole state is a `RegisterState`. */
import type { Place } from '../kernel/container.ts'
import type { Register } from '../kernel/registers/register.ts'
import type { RegisterState } from '../kernel/registers/register-state.ts'
import { DisableWinsFlag } from './disable-wins-flag.ts'
import { EnableWinsFlag } from './enable-wins-flag.ts'
import { LwwRegister } from './lww-register.ts'
import { MvRegister } from './mv-register.ts'
import * as tags from './tag-numbers.ts'

/** Ordered by type tag. The four tags are consecutive. */
const TYPES = [LwwRegister, MvRegister, EnableWinsFlag, DisableWinsFlag]

export function isRegister(tag: number): boolean {
  return tag >= tags.lww && tag <= tags.dwflag
}

/** Creates a register of a type, optionally backed by a state that its parent map stores. */
export function openRegister(tag: number, place: Place, state?: RegisterState): Register {
  const Type = TYPES[tag - tags.lww] ?? LwwRegister
  return new Type(place, state)
}
