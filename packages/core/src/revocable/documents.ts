/** Finds the containers behind what an application passes to `purge` and `purgeExpired`. */
import { refuse } from '../errors.ts'
import { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'

/**
 * A `Doc`, or a document from `client.open()`.
 * @typeParam R what its `change` returns.
 */
export interface AnyDocument<R = unknown> {
  /** The root fields. */
  readonly root: object
  /** Makes one change. */
  change(mutate: () => void): R
}

/** Returns the container behind a field or record. Throws `CORE_VALUE_INVALID` for any other value. */
export function containerOf(handle: object): Container {
  if (handle instanceof Container) return handle
  const parts = (handle as { readonly [$.parts]?: readonly [Container] })[$.parts]
  return parts?.[0] ?? refuse('CORE_VALUE_INVALID', 'expected a list, map, text or record')
}
