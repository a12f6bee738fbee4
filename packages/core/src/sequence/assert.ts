/** Throws if an internal invariant is violated. Use constant messages, so a passing check costs one comparison. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Error(`sequence: ${message}`)
}
