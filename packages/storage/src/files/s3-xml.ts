/** Reads the XML of S3 responses, whose elements have no attributes and do not nest in elements of the same name. */
import type { StoredPiece } from '@joinery/sync'

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }

/** The text of the first element with this name. */
export function elementOf(xml: string, name: string): string | undefined {
  const text = new RegExp(`<${name}>([^<]*)</${name}>`).exec(xml)?.[1]
  return text?.replaceAll(/&(?:#(x[\da-f]{1,5}|\d{1,6})|(\w+));/gi, (entity, code?: string, named = '') =>
    code === undefined ? (ENTITIES[named] ?? entity) : String.fromCodePoint(Number(`0${code}`)),
  )
}

export interface Listing {
  /** The listed objects. Each `name` is the full S3 key. */
  readonly objects: readonly StoredPiece[]
  /** The continuation token; undefined on the last page. */
  readonly next: string | undefined
}

/** Parses a page of ListObjectsV2. Returns undefined for anything else, such as an incomplete page or a web page. */
export function parseListing(xml: string): Listing | undefined {
  if (!/<\/ListBucket(V2)?Result>\s*$/.test(xml)) return undefined
  const objects = [...xml.matchAll(/<Contents>(.*?)<\/Contents>/gs)].map(([, object = '']) => ({
    name: elementOf(object, 'Key') ?? '',
    bytes: Number(elementOf(object, 'Size')),
    writtenMs: Date.parse(elementOf(object, 'LastModified') ?? ''),
  }))
  const isTruncated = elementOf(xml, 'IsTruncated')
  const next = (isTruncated !== 'false' && elementOf(xml, 'NextContinuationToken')) || undefined
  return isTruncated === 'true' && next === undefined ? undefined : { objects, next }
}
