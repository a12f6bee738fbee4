/** Imports and exports `linkedData()` fields. Remote contexts come from local files or from the document. */
import { existingField, jsonLdFormat, writableField } from '@joinery/core/internal/formats'
import { reviewImport } from '@joinery/core/internal/json-ld'
import {
  type ContextOptions,
  type Contexts,
  type LinkedDataJson,
  parseJsonLd,
  splitJsonLd,
  toJsonLd,
  toNQuads,
} from '@joinery/core/json-ld'
import { UsageError } from '../failure.ts'
import { printable } from '../printable.ts'
import type { FormatFlags } from './flags.ts'
import type { Exporter, Importer } from './format.ts'
import { readJson, utf8Text } from './input.ts'

export const importJsonLd: Importer = async (doc, file, flags) => {
  const data = () => writableField(doc, jsonLdFormat, flags.field)
  const options = await contextOptions(flags, data().contexts)
  const dropped = new Set<string>()
  const value = await parseJsonLd(utf8Text(file), { ...options, safe: flags.safe, onDrop: (what) => dropped.add(what) })
  const method = flags.replace ? 'set' : flags.replaceSubjects ? 'replace' : 'merge'
  const write = () => data()[method](value)
  const merges = () => Array.from(splitJsonLd(value), (part) => () => data().merge(part))
  return {
    unit: 'nodes',
    items: () => new Map(nodesIn(data().toJSON()['@graph'])),
    warnings: [...droppedWarnings([...dropped]), ...reviewImport(data(), value, method === 'merge')],
    write,
    steps: () => (method === 'merge' ? merges() : [...merges(), write]),
  }
}

const DROPS_SHOWN_MAX = 20

function droppedWarnings(dropped: readonly string[]): string[] {
  const shown = dropped.slice(0, DROPS_SHOWN_MAX).map((what) => `dropped ${what}`)
  return dropped.length > shown.length ? [...shown, `dropped ${dropped.length - shown.length} more`] : shown
}

export const exportJsonLd: Exporter = async (doc, flags) => {
  const data = existingField(doc, jsonLdFormat, flags.field)
  const frame = flags.frame === undefined ? undefined : await readJson(flags.frame)
  const options = await contextOptions(flags, data.contexts)
  return `${JSON.stringify(await toJsonLd(data, { ...options, frame, nested: flags.nested }), undefined, 2)}\n`
}

export const exportNQuads: Exporter = (doc, { field, base }) =>
  toNQuads(existingField(doc, jsonLdFormat, field), { base })

function* nodesIn(nodes: LinkedDataJson['@graph'], graph = ''): Generator<[string, unknown]> {
  for (const { '@id': id, '@graph': inner, ...properties } of nodes) {
    if (Object.keys(properties).length > 0) yield [`${graph} ${id}`, properties]
    if (inner) yield* nodesIn(inner as typeof nodes, `${id}`)
  }
}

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
