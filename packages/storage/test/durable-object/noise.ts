/** Returns incompressible bytes that depend only on their number. */
export function noise(length: number): Uint8Array {
  const bytes = new Uint8Array(length)
  for (let i = 0, state = length; i < length; i += 1) {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0
    bytes[i] = state >>> 24
  }
  return bytes
}
