import { decodeText } from '../codec/text-file.ts'
import { refuse } from '../errors.ts'
import { binaryProblem } from './geojson/text/binary.ts'

/** Decodes a JSON file. Throws `CORE_VALUE_INVALID` with the cause if it is not UTF-8. */
export function utf8Text(bytes: Uint8Array): string {
  const problem = binaryProblem(bytes)
  if (problem !== undefined) refuse('CORE_VALUE_INVALID', problem)
  return decodeText(bytes)
}
