/** Returns unpredictable bytes for store ids and fencing tokens. No two stores may receive the same output. */
export type RandomBytes = (count: number) => Uint8Array

/** The platform's secure random number generator, available both in Node and in browsers. */
export const platformRandom: RandomBytes = (count) => crypto.getRandomValues(new Uint8Array(count))

/** 128 bits: among 2^40 stores the chance that any two share an id stays below 2^-48. */
const idBytes = 16

/** A fresh store id, as 32 hexadecimal digits. */
export function newStoreId(random: RandomBytes): string {
  return random(idBytes).toHex()
}
