/** Converts UTF-16 code units to strings. Kept out of `utf8.ts`, which every application bundle includes. */

declare const TextDecoder: new (
  label: string,
  options: { ignoreBOM: boolean },
) => { decode(units: Uint16Array): string }

/** The number of code units per `String.fromCharCode` call, because engines limit the argument count. */
const UNITS_PER_CALL = 8192
/** The minimum length at which `TextDecoder` is faster. */
const UNITS_DECODED_MIN = 256
/** A native UTF-16 decoder, if one exists and the machine is little-endian. It turns lone surrogates into U+FFFD. */
const units16 =
  typeof TextDecoder !== 'undefined' && new Uint8Array(Uint16Array.of(1).buffer)[0] === 1
    ? new TextDecoder('utf-16le', { ignoreBOM: true })
    : undefined

/** Converts UTF-16 code units to a string, preserving lone surrogates. */
export function textOfUnits(units: Uint16Array, from: number, to: number): string {
  if (to - from === 1) return String.fromCharCode(units[from] as number)
  if (to - from >= UNITS_DECODED_MIN && units16) {
    const text = units16.decode(units.subarray(from, to))
    if (!text.includes('\ufffd')) return text
  }
  let text = ''
  for (let at = from; at < to; at += UNITS_PER_CALL) {
    // Use `apply`, because spread syntax would step an iterator for every code unit.
    text += String.fromCharCode.apply(
      null,
      units.subarray(at, Math.min(to, at + UNITS_PER_CALL)) as unknown as number[],
    )
  }
  return text
}
