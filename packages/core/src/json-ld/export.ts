/** Exports compacted and framed JSON-LD. */
import type { JsonValue } from '../codec/json.ts'
import { isObject, type JsonObject } from '../codec/json-shapes.ts'
import type { CoreError } from '../errors.ts'
import { isLasting } from './blank-nodes.ts'
import { type Dataset, nodeObjects, renameNodes } from './dataset.ts'
import { type LinkedData, storedOf } from './linked-data.ts'
import { type ContextOptions, runProcessor } from './processor.ts'
import { invalid } from './terms.ts'
import { Vocabulary } from './vocabulary.ts'

/** Options of `toJsonLd`. */
export interface ExportOptions extends ContextOptions {
  /** The context to compact with. Default: that of `frame`, otherwise `data.context`. */
  readonly context?: JsonValue | undefined
  /** A JSON-LD frame, which selects and nests nodes. By default, all nodes are listed side by side. */
  readonly frame?: { readonly [key: string]: JsonValue } | undefined
}

/** Disguises blank nodes as IRIs, because framing would relabel them. */
const DISGUISE = 'x-joinery-blank:'
const DISGUISED = /"x-joinery-blank:(?=_:j[\w-]{16}")/g

/** Returns the dataset, as it is at the call, in compacted or framed JSON-LD. Rejects like `parseJsonLd`. */
export async function toJsonLd<P extends string>(
  data: LinkedData<P>,
  options: ExportOptions = {},
): Promise<{ [key: string]: JsonValue }> {
  const { frame } = options
  if (frame !== undefined && !isObject(frame)) invalid('a frame must be an object', frame)
  const stored = storedOf(data)
  const chosen = options.context ?? frame?.['@context'] ?? stored.settings.context
  const all = { ...options, contexts: { ...stored.contexts, ...options.contexts } }
  const dataset = frame ? renameNodes(stored.dataset(), disguised) : stored.dataset()
  try {
    return await serialize(dataset, chosen ?? stored.context ?? {}, all)
  } catch (error) {
    const { code, message } = error as CoreError
    const isInData = code === 'CORE_VALUE_INVALID' && (chosen === undefined || message.startsWith('IRI confused'))
    if (!isInData || frame || options.context !== undefined) throw error
    // Any writer can store an unusable context, or an IRI that looks compacted. Full IRIs express the same data.
    return serialize(dataset, {}, all)
  }
}

async function serialize(dataset: Dataset, context: JsonValue, options: ExportOptions): Promise<JsonObject> {
  const { frame, contexts = {} } = options
  const nodes = nodeObjects(dataset, new Vocabulary(context, contexts).coercions())
  const { result } = await runProcessor(options, async (processor, common): Promise<JsonObject> => {
    if (!frame) return processor.compact(nodes, context, { ...common, skipExpansion: true })
    const pattern: unknown = JSON.parse(JSON.stringify({ ...frame, '@context': context }), (_, value: unknown) =>
      typeof value === 'string' ? disguised(value) : value,
    )
    return JSON.parse(JSON.stringify(await processor.frame(nodes, pattern, common)).replace(DISGUISED, '"'))
  })
  return result
}

const disguised = (id: string): string => (isLasting(id) ? DISGUISE + id : id)
