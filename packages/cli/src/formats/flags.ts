/** The options of `joinery import` and `joinery export` for GeoJSON and JSON-LD. */
import { type Command, Option } from 'commander'
import { UsageError } from '../failures/failure.ts'
import { choice, collect, givenFlag } from '../options/options.ts'
import { selectExportFormat } from './extensions.ts'

export const IMPORT_FORMATS = ['geojson', 'json-ld'] as const
const EXPORT_FORMATS = ['geojson', 'geojson-seq', 'json-ld', 'n-quads'] as const

export type ImportFormat = (typeof IMPORT_FORMATS)[number]
export type ExportFormat = (typeof EXPORT_FORMATS)[number]

export interface FormatFlags {
  readonly tenant?: string
  readonly id?: string
  readonly field?: string
  readonly layer?: string
  readonly matchBy?: string
  readonly tolerance?: number
  readonly plain?: boolean
  readonly replace?: boolean
  readonly replaceSubjects?: boolean
  readonly nested?: boolean
  readonly base?: string
  readonly context?: readonly string[]
  readonly frame?: string
  readonly safe?: boolean
}

/** The formats that each option applies to. */
const APPLIES: Readonly<Record<string, readonly string[]>> = {
  field: EXPORT_FORMATS,
  replace: IMPORT_FORMATS,
  layer: ['geojson', 'geojson-seq'],
  plain: ['geojson', 'geojson-seq', 'json-ld'],
  'match-by': ['geojson'],
  tolerance: ['geojson'],
  base: ['json-ld', 'n-quads'],
  context: ['json-ld'],
  frame: ['json-ld'],
  nested: ['json-ld'],
  'replace-subjects': ['json-ld'],
  'no-safe': ['json-ld'],
}

export function addFormatImportFlags(command: Command): Command {
  return addCommonFlags(command)
    .option('--match-by <property>', 'GeoJSON: identify features by this property instead of their id')
    .option('--tolerance <degrees>', 'GeoJSON: how far coordinates may differ without counting as an edit', degrees)
    .option('--no-safe', 'JSON-LD: drop undefined terms instead of refusing the file')
    .option('--replace', 'GeoJSON, JSON-LD: also delete what the file lacks')
    .addOption(
      new Option('--replace-subjects', 'JSON-LD: replace only the nodes that the file describes').conflicts('replace'),
    )
    .hook('preAction', () => refuseIgnored(command, 'from', IMPORT_FORMATS, ['root', 'state', 'existing']))
}

export function addFormatExportFlags(command: Command): Command {
  const format = (text: string): ExportFormat => choice('--format', text, EXPORT_FORMATS)
  command.option('--format <format>', `export one field of a document: ${EXPORT_FORMATS.join(', ')}`, format)
  return addCommonFlags(command)
    .option('--plain', 'GeoJSON, JSON-LD: omit the marks with which an import merges edits of the file')
    .option('--frame <file>', 'JSON-LD: a frame that selects and nests nodes')
    .addOption(new Option('--nested', 'JSON-LD: nest nodes as the imported files did').conflicts('frame'))
    .hook('preAction', () => selectExportFormat(command))
    .hook('preAction', () => refuseIgnored(command, 'format', EXPORT_FORMATS, ['files', 'hashes', 'json']))
}

function addCommonFlags(command: Command): Command {
  return command
    .option('--field <name>', 'GeoJSON, JSON-LD: the root field (default: the only one in that format)')
    .option('--layer <name>', 'GeoJSON: the layer of the features')
    .option('--base <iri>', 'JSON-LD: the IRI that ids are relative to', absoluteIri)
    .option('--context <url=file>', 'JSON-LD: a local copy of a remote context; can be repeated', collect)
}

function degrees(text: string): number {
  if (text.trim() !== '' && Number(text) >= 0 && Number(text) < 1) return Number(text)
  throw new UsageError('--tolerance must be from 0 to below 1 degree', 'For five decimals, use --tolerance 1e-5.')
}

function absoluteIri(text: string): string {
  if (URL.canParse(text)) return text
  throw new UsageError('--base must be an absolute IRI', 'Example: --base https://example.org/data/')
}

/** @param foreign the command's options that apply to none of its `formats`. */
function refuseIgnored(command: Command, selector: string, formats: readonly string[], foreign: string[]): void {
  const format: string = command.getOptionValue(selector)
  for (const [flag, applies] of Object.entries(APPLIES)) {
    if (!givenFlag(command, flag) || applies.includes(format)) continue
    const choices = formats.filter((each) => applies.includes(each)).join('|')
    throw new UsageError(`--${flag} requires --${selector} ${choices}`, `Set --${selector}, or remove --${flag}.`)
  }
  const ignored = formats.includes(format) && givenFlag(command, ...foreign)
  if (ignored) throw new UsageError(`${ignored} cannot be used with --${selector} ${format}`, `Remove ${ignored}.`)
}

export function documentKeyOf({ tenant, id }: FormatFlags): { readonly tenant: string; readonly id: string } {
  if (tenant && id) return { tenant, id }
  throw new UsageError('no document specified', 'Specify --tenant and --id.')
}
