/** Tracks which root fields a selector reads. `narrow.ts` tracks individual records, with compatible keys. */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Patch, Path } from '../kernel/patch.ts'
import type { Spec } from '../kernel/spec.ts'
import type { Struct } from '../types/struct.ts'

export interface ReadTracker {
  /**
   * Runs a selector and returns its result. For a path, only records the dependency and returns nothing.
   * @param keys receives the keys that the selector reads, even if it throws.
   */
  read<R extends object, T>(root: R, selector: Path | ((root: R) => T), keys: Set<string>): T
  /** Returns the keys that patches invalidate. */
  changed(root: object, patches: readonly Patch[]): Iterable<string>
}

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

export const byRootField: ReadTracker = {
  read(root, selector, keys) {
    if (typeof selector !== 'function')
      return void keys.add(selector.length > 0 ? `/${selector[0]}` : ANYTHING) as never
    return observe(
      root,
      () => selector(root),
      keys,
      (record, field = record) => void keys.add(rootKeyOf(field)),
    )
  },
  changed: (_, patches) => [ANYTHING, ...patches.map(({ path }) => `/${path[0]}`)],
}
