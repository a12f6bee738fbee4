/** Format 2 appends an extension to the format 1 body of a list, text or map. It never begins with a zero. */
import type { Decoder } from '../kernel/codec.ts'

/** Whether a part continues after its body. A part that a state omits is read as zeros. */
export const hasExtension = ({ reader, partEnd, format }: Decoder): boolean =>
  format === 2 && reader.at < partEnd && reader.bytes[reader.at] !== 0

/** Skips the extension after a body that was read without creating a container, and returns that read's result. */
export function skipExtension<T>(input: Decoder, result: T): T {
  if (hasExtension(input)) input.reader.at = input.partEnd
  return result
}
