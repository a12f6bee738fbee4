/** Type tags by name, for tools that work without a schema. */
import * as numbers from './tag-numbers.ts'

/** The short name of a built-in replicated type. */
export type TypeName =
  | 'gcounter'
  | 'pncounter'
  | 'bcounter'
  | 'gset'
  | '2pset'
  | 'orset'
  | 'lww'
  | 'mvreg'
  | 'ewflag'
  | 'dwflag'
  | 'ormap'
  | 'rga'
  | 'text'
  | 'struct'
  | 'tree'

/** The number that identifies each type in the binary encoding. */
export const tags: Readonly<Record<TypeName, number>> = {
  gcounter: numbers.gcounter,
  pncounter: numbers.pncounter,
  bcounter: numbers.bcounter,
  gset: numbers.gset,
  '2pset': numbers.twoPhaseSet,
  orset: numbers.orset,
  lww: numbers.lww,
  mvreg: numbers.mvreg,
  ewflag: numbers.ewflag,
  dwflag: numbers.dwflag,
  ormap: numbers.ormap,
  rga: numbers.rga,
  text: numbers.text,
  struct: numbers.struct,
  tree: numbers.tree,
}
