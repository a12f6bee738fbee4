/**
 * Names under which earlier releases exposed members of the engine. Calling one changed a single replica. They still
 * exist on every container, where they refuse, so that a program which calls one learns why.
 */
import { refuse } from '../errors.ts'
import { Handle } from './handle.ts'

/** The refusing methods. `Container` inherits from it, so that a type can give such a name to a public member. */
export abstract class RetiredMembers extends Handle {}

/** Makes a name refuse, and returns the key under which the engine has that member. */
export function retired(name: string): never {
  const value = (): never => refuse('CORE_PRECONDITION_FAILED', `${name}() is internal: see docs/reference/types.md`)
  Object.defineProperty(RetiredMembers.prototype, name, { value, writable: true, configurable: true })
  return Symbol.for(`joinery.${name}`) as never
}
