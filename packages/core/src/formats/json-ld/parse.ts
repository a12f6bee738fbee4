/** Parses JSON-LD in any form. */
import { spend } from '../../budget.ts'
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isArray, isObject } from '../../codec/json-shapes.ts'
import { CoreError, refuse } from '../../errors.ts'
import { isExactNumber } from '../../exact-number.ts'
import { nodeObjects } from './dataset.ts'
import { type Drop, readNodes } from './flatten.ts'
import { type ContextOptions, runProcessor } from './processor.ts'
import { invalid, quote } from './terms.ts'
import type { LinkedDataJson } from './types.ts'

/** Options of `parseJsonLd`. */
export interface ParseOptions extends ContextOptions {
  /** Whether data that JSON-LD would drop, such as an undefined term, is an error. Default: true. */
  readonly safe?: boolean | undefined
  /** With `safe: false`, receives a description of each thing that is dropped. */
  readonly onDrop?: ((description: string) => void) | undefined
}

interface ProcessorEvent {
  readonly event: { readonly code: string; readonly level: string; readonly details?: unknown }
}

/** Maximum nesting of objects and arrays. A nested export stays well below it. */
const DEPTH_MAX = 500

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
 * `CORE_VALUE_INVALID` for an invalid document, with `CORE_LIMIT_EXCEEDED` if it is nested too deeply, and with
 * `CORE_PRECONDITION_FAILED` if `jsonld` is not installed.
 */
export async function parseJsonLd(input: unknown, options: ParseOptions = {}): Promise<LinkedDataJson> {
  const { safe = true, onDrop } = options
  const drop: Drop | undefined = safe ? undefined : (reason, value) => onDrop?.(`${reason}: ${quote(value)}`)
  const json = typeof input === 'string' ? parseText(input.replace(/^\uFEFF/, '')) : input
  if (!isObject(json) && !isArray(json)) invalid('expected a JSON-LD object or array', json)
  checkSize(json, 1)
  const { result, contexts } = await runProcessor(options, async (processor, common) => {
    const eventHandler = ({ event: { code, level, details } }: ProcessorEvent): void => {
      if (level === 'warning' && !HARMLESS.has(code)) (drop ?? refuseLoss)(code, details)
    }
    return readNodes({ '@graph': await processor.expand(json, { ...common, eventHandler }) }, drop)
  })
  const context = contextOf(json)
  return {
    '@graph': nodeObjects(result.dataset),
    ...(context !== undefined && { context }),
    ...(Object.keys(contexts).length > 0 && { contexts }),
    ...(result.embedded.length > 0 && { embedded: Object.fromEntries(result.embedded) }),
  }
}

/** The processor is recursive and asynchronous, so its input is checked and paid for beforehand. */
function checkSize(value: JsonValue, depth: number): void {
  if (typeof value !== 'object' || value === null) {
    spend(3)
    return
  }
  if (depth > DEPTH_MAX) refuse('CORE_LIMIT_EXCEEDED', `JSON-LD can be nested at most ${DEPTH_MAX} levels deep`)
  spend(isArray(value) ? 1 : 6)
  for (const member of Object.values(value)) checkSize(member, depth + 1)
}

const refuseLoss: Drop = (reason, value) => invalid(`safe mode refuses to drop data (${reason})`, value)

/** Returns the context of a document, or the one that all records of an array share. */
function contextOf(json: JsonValue): JsonValue | undefined {
  const [first, ...others] = (isArray(json) ? json : [json]).map((each) =>
    isObject(each) ? each['@context'] : undefined,
  )
  return first !== undefined && others.every((each) => isSameJson(each, first)) ? first : undefined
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
