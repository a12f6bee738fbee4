import { utf8Text } from '../../text.ts'
import { checkCollection } from '../check.ts'
import { expected, invalid } from '../invalid.ts'
import type { FeatureCollection } from '../types.ts'
import { parseWithIntegers } from './integers.ts'
import { realMarkers } from './reals.ts'
import { Scanner } from './scan.ts'

/**
 * Parses a GeoJSON file: a collection, feature or geometry, an array of features, or a sequence of these, one per line
 * or as in RFC 8142. Integers beyond 2^53 become strings, which `stringifyGeoJson` writes as numbers again, and a
 * column with a number such as `12.0` is marked as real. Throws
 * `CORE_VALUE_INVALID` with the place of the first error.
 * @param file text, or bytes in UTF-8. Prefer bytes, so that another encoding is detected and refused.
 */
export function parseGeoJson(file: string | Uint8Array | ArrayBuffer): FeatureCollection {
  const scanner = new Scanner(typeof file === 'string' ? file : decode(file))
  const values = [...scanner.values()]
  if (values.length === 0) invalid('', 'the file is empty')
  const collections = values.map(({ line, json }) =>
    checkCollection(parseWithIntegers(json), values.length > 1 ? `line ${line}, ` : ''),
  )
  const members = Object.fromEntries(collections.flatMap((collection) => Object.entries(collection)))
  const features = collections.flatMap((collection) => collection.features)
  return { ...members, ...realMarkers(scanner.reals), type: 'FeatureCollection', features }
}

function decode(file: Uint8Array | ArrayBuffer): string {
  if (file?.byteLength === undefined) expected('', 'text or bytes', file)
  return utf8Text(ArrayBuffer.isView(file) ? file : new Uint8Array(file))
}
