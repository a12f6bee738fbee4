/** Selects a format by the extension of a file. An archive is imported as one, whatever its name. */
import { closeSync, openSync, readSync, statSync } from 'node:fs'
import { constants, gunzipSync } from 'node:zlib'
import type { Command } from 'commander'
import { givenFlag } from '../options/options.ts'

const EXPORTED: Readonly<Record<string, string>> = {
  geojson: 'geojson',
  geojsons: 'geojson-seq',
  jsonld: 'json-ld',
  nq: 'n-quads',
}

/** The binary files of a GIS are included so that the refusal says how to convert them. */
const IMPORTED: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ['geojson', 'geojsons', 'geojsonl', 'gpkg', 'shp', 'fgb', 'zip'].map((each) => [each, 'geojson']),
  ),
  jsonld: 'json-ld',
}

const START_BYTES = 4096

function formatOf({ args: [path = ''] }: Command, formats: Readonly<Record<string, string>>): string | undefined {
  const [, extension = ''] = /\.(\w+?)(?:\.gz)?$/.exec(path.toLowerCase()) ?? []
  return Object.hasOwn(formats, extension) ? formats[extension] : undefined
}

export function selectImportFormat(command: Command): void {
  const format = formatOf(command, IMPORTED)
  if (format === undefined || givenFlag(command, 'from') || isArchive(command.args[0] as string)) return
  command.setOptionValueWithSource('from', format, 'cli')
}

export function selectExportFormat(command: Command): void {
  const format = formatOf(command, EXPORTED)
  if (format !== undefined && !givenFlag(command, 'format')) command.setOptionValueWithSource('format', format, 'cli')
}

function isArchive(path: string): boolean {
  try {
    if (!statSync(path).isFile()) return false
    const [start, file] = [Buffer.alloc(START_BYTES), openSync(path, 'r')]
    const bytes = start.subarray(0, readSync(file, start))
    closeSync(file)
    const text = bytes[0] === 0x1f ? gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH }) : bytes
    return /"joinery"\s*:\s*"archive"/.test(text.toString())
  } catch {
    // Reading the file in earnest reports the error.
    return false
  }
}
