/** Observes the reads of a document's records. */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Spec } from '../kernel/spec.ts'
import type { Struct } from '../types/struct.ts'

/** Called when a whole record or one field is read. For a field, a returned value replaces the handle. */
export type OnRead = (record: Container, field?: Container, handle?: unknown, spec?: Spec) => unknown

/** The container and spec behind a record handle. */
export type StoredRecord = readonly [struct: Struct, spec: Spec]

/** Returns the container and spec behind a record or root handle, or undefined for other values. */
export function recordOf(value: unknown): StoredRecord | undefined {
  return $.self in Object(value) ? (value as { readonly [$.parts]: StoredRecord })[$.parts] : undefined
}

/** The key that matches every change to the document. */
const ANYTHING = ''

/** Runs a selector, calling `onRead` for each read of a record. */
export function observe<T>(root: object, run: () => T, keys: Set<string>, onRead: OnRead): T {
  const [top] = recordOf(root) as StoredRecord
  const { site } = top[$.place]
  const outer = site.onRead
  let isRootRead = false
  site.onRead = ((...read: Parameters<OnRead>) => {
    isRootRead ||= read[0] === top
    return onRead(...read)
  }) as typeof outer
  try {
    return run()
  } finally {
    site.onRead = outer
    // The selector never used the root, so it may have read an untracked handle. Rerun it on every change.
    if (!isRootRead) keys.add(ANYTHING)
  }
}

/** Returns the dependency key of the root field that encloses a container. */
export function rootKeyOf(container: Container, key: string = ANYTHING): string {
  const { parent, step } = container[$.place]
  return parent === undefined ? key : rootKeyOf(parent, `/${step}`)
}
