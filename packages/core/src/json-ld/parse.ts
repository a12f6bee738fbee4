/** Parses JSON-LD in any form. */
import { isArray, isObject } from '../codec/json-shapes.ts'
import { CoreError } from '../errors.ts'
import { isExactNumber } from '../exact-number.ts'
import { nodeObjects } from './dataset.ts'
import { flatten } from './flatten.ts'
import { type ContextOptions, runProcessor } from './processor.ts'
import { invalid } from './terms.ts'
import type { LinkedDataJson } from './types.ts'

/** Options of `parseJsonLd`. */
export interface ParseOptions extends ContextOptions {
  /** Whether data that JSON-LD would drop, such as an undefined term, is an error. Default: true. */
  readonly safe?: boolean | undefined
}

interface ProcessorEvent {
  readonly event: { readonly code: string; readonly level: string; readonly details?: unknown }
}

/** Warnings of the processor that lose no statement here. */
const HARMLESS = new Set([
  'relative @id reference',
  'empty object',
  'object with only @id',
  'null @value value',
  'reserved term',
])

/**
 * Converts a JSON-LD document, as text or parsed JSON, to a value for `set` and `merge`. Rejects with
 * `CORE_VALUE_INVALID` for an invalid document, and with `CORE_PRECONDITION_FAILED` if `jsonld` is not installed.
 */
export async function parseJsonLd(input: unknown, options: ParseOptions = {}): Promise<LinkedDataJson> {
  const { safe = true } = options
  const json = typeof input === 'string' ? parseText(input.replace(/^\uFEFF/, '')) : input
  if (!isObject(json) && !isArray(json)) invalid('expected a JSON-LD object or array', json)
  const { result, contexts } = await runProcessor(options, async (processor, common) => {
    const nodes = await processor.expand(json, { ...common, ...(safe && { eventHandler: refuseLoss }) })
    return nodeObjects(flatten({ '@graph': nodes }, safe))
  })
  const context = isObject(json) ? json['@context'] : undefined
  return {
    '@graph': result,
    ...(context !== undefined && { context }),
    ...(Object.keys(contexts).length > 0 && { contexts }),
  }
}

function refuseLoss({ event: { code, level, details } }: ProcessorEvent): void {
  if (level === 'warning' && !HARMLESS.has(code)) invalid(`safe mode refuses to drop data (${code})`, details)
}

function parseText(text: string): unknown {
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (cause) {
    throw new CoreError('CORE_VALUE_INVALID', `invalid JSON: ${(cause as Error).message}`, { cause })
  }
  if (/\d{16}/.test(text)) checkNumbers(text)
  return json
}

function checkNumbers(json: string): void {
  let isQuoted = false
  for (const [token] of json.matchAll(/\\.|"|-?\d[\d.eE+-]*/g)) {
    if (token === '"') isQuoted = !isQuoted
    else if (!isQuoted && !isExactNumber(token)) {
      invalid('an integer would be rounded; write it as a string with the type xsd:integer', token)
    }
  }
}
