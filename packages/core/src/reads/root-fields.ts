/** Notes which root fields a selector reads. `narrow.ts` tells records apart, with keys that go together with these. */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Patch, Path } from '../kernel/patch.ts'
import type { Spec } from '../kernel/spec.ts'
import type { Struct } from '../types/struct.ts'

export interface ReadTracker {
  /**
   * Returns the result of a selector. A path reads what is there, and has no result.
   * @param keys receives what the selector reads, also if it throws.
   */
  read<R extends object, T>(root: R, selector: Path | ((root: R) => T), keys: Set<string>): T
  /** The keys of what patches have changed. */
  changed(root: object, patches: readonly Patch[]): Iterable<string>
}

/** A record calls it when all of it is read, or one field: then it returns the result, if any, in place of the handle. */
export type OnRead = (record: Container, field?: Container, handle?: unknown, spec?: Spec) => unknown

/** The container behind the handle of a record, and its type. */
export type StoredRecord = readonly [struct: Struct, spec: Spec]

/** Undefined for anything but the handle of a record or of the root. */
export function recordOf(value: unknown): StoredRecord | undefined {
  return $.self in Object(value) ? (value as { readonly [$.parts]: StoredRecord })[$.parts] : undefined
}

/** The key of anything in the document. */
const ANYTHING = ''

/** Runs a selector while records report what is read of them. */
export function observe<T>(root: object, run: () => T, keys: Set<string>, onRead: OnRead): T {
  const [top] = recordOf(root) as StoredRecord
  const { site } = top[$.place]
  const outer = site.onRead
  let isRootRead = false
  site.onRead = (record, ...field) => {
    isRootRead ||= record === top
    return onRead(record, ...field)
  }
  try {
    return run()
  } finally {
    site.onRead = outer
    // It may read a field that it got elsewhere, so any change may matter.
    if (!isRootRead) keys.add(ANYTHING)
  }
}

/** The key of the root field that a container is in. */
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
