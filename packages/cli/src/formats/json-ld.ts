/** Imports and exports `linkedData()` fields. Remote contexts come from local files or from the document. */
import { existingField, jsonLdFormat, jsonLdImport, withOrigin } from '@joinery/core/internal/formats'
import { type ContextOptions, type Contexts, toJsonLd, toNQuads } from '@joinery/core/json-ld'
import { UsageError } from '../failures/failure.ts'
import { printable } from '../process/printable.ts'
import type { FormatFlags } from './flags.ts'
import type { Exporter, Importer } from './format.ts'
import { readJson } from './input.ts'

export const importJsonLd: Importer = async (doc, file, flags) =>
  jsonLdImport(doc, file, { ...flags, ...(await contextOptions(flags, {})) })

export const exportJsonLd: Exporter = async (doc, flags, version) => {
  const data = existingField(doc, jsonLdFormat, flags.field)
  const frame = flags.frame === undefined ? undefined : await readJson(flags.frame)
  const options = await contextOptions(flags, data.contexts)
  const json = await toJsonLd(data, { ...options, frame, nested: flags.nested })
  return `${JSON.stringify(flags.plain ? json : withOrigin(json, doc, flags.field, { version, nonce: crypto.randomUUID() }), undefined, 2)}\n`
}

export const exportNQuads: Exporter = (doc, { field, base }) =>
  toNQuads(existingField(doc, jsonLdFormat, field), { base })

const GIVE_CONTEXT = 'Contexts are never fetched. Download each one, and pass it with --context URL=FILE.'

async function contextOptions({ base, context = [] }: FormatFlags, stored: Contexts): Promise<ContextOptions> {
  const contexts = { ...stored }
  for (const flag of context) {
    const at = flag.lastIndexOf('=')
    if (at < 1) throw new UsageError(`--context ${flag} needs a URL and a file`, GIVE_CONTEXT)
    contexts[flag.slice(0, at)] = await readJson(flag.slice(at + 1))
  }
  const loadContext = (url: string): never => {
    throw new UsageError(`the context ${printable(url)} is missing`, GIVE_CONTEXT)
  }
  return { base, contexts, loadContext }
}
