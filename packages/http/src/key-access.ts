import type { KeyCheck } from './context.ts'

export type Access = 'read' | 'write'

/** Returns what a request with this key may do, or undefined if it may do nothing. */
export function accessOf(keys: KeyCheck, key: string | undefined): Access | undefined {
  if (!keys.required() || keys.isValid(key)) return 'write'
  return keys.mayRead?.(key) ? 'read' : undefined
}

/** Admits nobody without a key, even while there are none. */
export function alwaysRequired(keys: KeyCheck): KeyCheck {
  return { required: () => true, isValid: (key) => keys.isValid(key), mayRead: (key) => keys.mayRead?.(key) ?? false }
}
