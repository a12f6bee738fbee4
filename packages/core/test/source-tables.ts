/** Tables of the documentation, read from the sources they describe, so that neither can change without the other. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../../../', import.meta.url))

/** `packages/NAME/src/FILE`, or in any folder below it, for every package that has it. */
export function sources(file: string): string[] {
  const names = readdirSync(`${root}packages`).sort((a, b) => order(a) - order(b) || (a < b ? -1 : 1))
  return names.flatMap((name) => inFolders(`packages/${name}/src`, file))
}

/** The folder's own file comes first. */
function inFolders(folder: string, file: string): string[] {
  const below = readdirSync(root + folder, { recursive: true, encoding: 'utf8' }).filter((path) =>
    path.endsWith(`/${file}`),
  )
  return [file, ...below.sort()].map((path) => `${folder}/${path}`).filter((path) => existsSync(root + path))
}

function order(name: string): number {
  const known = ['core', 'sync', 'storage', 'server', 'client'].indexOf(name)
  return known < 0 ? 99 : known
}

export function readSource(path: string): string {
  return readFileSync(root + path, 'utf8')
}

function cell(comment: string): string {
  return comment
    .replace(/\s*\n\s*\*\s?/g, ' ')
    .replaceAll('|', '\\|')
    .trim()
}

/** In a table of limits, and alone. */
const LIMIT = /^ {2}(\w+): ([^;\n]+),$/gm
const LIMIT_ALONE = /^export const (\w+) = (\d[\w ]*)$/gm

/**
 * Names with their reasons from doc comments, and values from wherever `name: value` or `export const name = value`
 * stands.
 */
export function limitRows(source: string): string[] {
  const values = new Map<string, string>()
  for (const pattern of [LIMIT, LIMIT_ALONE]) {
    for (const [, name, value] of source.matchAll(pattern)) values.set(name!, value!)
  }
  const rows: string[] = []
  for (const [, comment, name] of source.matchAll(
    /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s+(?:readonly |export const )?(\w+)(?:: | = )[^\n]+$/gm,
  )) {
    if (!values.has(name!)) continue
    rows.push(limitRow(name!, values.get(name!)!, comment!))
  }
  return [...rows, ...overrideRows(source)]
}

function limitRow(name: string, value: string, reason: string): string {
  return `| \`${name}\` | ${unitOf(name)} | ${shown(value)} | ${cell(reason)} |`
}

/** Limits of another package that have another value here. The reason is that of all of them together. */
function overrideRows(source: string): string[] {
  const tables = source.matchAll(
    /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s+export const \w+: Pick<[^=]+> = \{\n([\s\S]*?)\n\}/g,
  )
  return [...tables].flatMap(([, reason, table]) =>
    [...table!.matchAll(LIMIT)].map(([, name, value]) => limitRow(name!, value!, reason!)),
  )
}

/** Names of the limits that a source gives values to. */
export function limitNames(source: string): string[] {
  return [LIMIT, LIMIT_ALONE].flatMap((pattern) => [...source.matchAll(pattern)].map(([, name]) => name!))
}

const UNITS: readonly (readonly [string, string])[] = [
  ['BytesPerSecond', 'bytes per second'],
  ['PerSecond', 'per second'],
  ['Bytes', 'bytes'],
  ['Ms', 'milliseconds'],
  ['Seconds', 'seconds'],
  ['Depth', 'levels'],
  ['Counter', 'dots'],
  ['Ratio', 'times'],
]

function unitOf(name: string): string {
  const bare = name.replace(/(Max|Min|Default)$/, '')
  const found = UNITS.find(([end]) => bare.endsWith(end))
  if (found !== undefined) return found[1]
  return (/[A-Za-z][a-z]*$/.exec(bare)?.[0] ?? 'things').toLowerCase()
}

function shown(value: string): string {
  const number = value
    .split(/(?<!\*)\*(?!\*)/)
    .map((factor) => factor.split('**').map((part) => Number(part.trim().replaceAll('_', ''))))
    .reduce((product, [base = Number.NaN, exponent = 1]) => product * base ** exponent, 1)
  return Number.isNaN(number) ? `\`${value}\`` : number.toLocaleString('en-GB')
}

/** Codes of a union with their doc comments. */
export function codeRows(source: string): string[] {
  const rows: string[] = []
  for (const [, comment, code] of source.matchAll(/\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s+\| '([A-Z0-9_]+)'/g)) {
    rows.push(`| \`${code}\` | ${cell(comment!)} |`)
  }
  return rows
}

/** Codes of a table `CODE: { status, title, advice }`. */
export function statusRows(source: string): string[] {
  const entry =
    /^ {2}([A-Z0-9_]+): \{\s*status: (\d+),\s*title:\s+'((?:[^'\\]|\\.)*)',\s*advice:\s+'((?:[^'\\]|\\.)*)',?\s*\}/gm
  const rows: string[] = []
  for (const [, code, status, title, advice] of source.matchAll(entry)) {
    rows.push(`| \`${code}\` | ${status} | ${cell(`${title}. ${advice}`)} |`)
  }
  return rows
}

/** Codes of a table `CODE: 'advice'`. */
export function adviceRows(source: string): string[] {
  const entry = /^ {2}([A-Z0-9_]+):\s+'((?:[^'\\]|\\.)*)',$/gm
  return [...source.matchAll(entry)].map(([, code, advice]) => `| \`${code}\` | ${cell(advice!)} |`)
}

/**
 * The codes that a union or table of this source lists, however they are described. Throws where there are none: the
 * source has another form then.
 */
export function codesOf(source: string): string[] {
  const unions = [...source.matchAll(/export type \w+ErrorCode =([\s\S]*?)\n\n/g)].map(([, union]) => union).join('\n')
  const table = /export type \w+ErrorCode = .*keyof typeof \w+\n/.test(source) ? source : ''
  const codes = [...unions.matchAll(/'([A-Z0-9_]+)'/g), ...table.matchAll(/^ {2}([A-Z0-9_]+):/gm)]
  if (codes.length === 0) throw new Error('no codes were found: this form of a table of errors is not known here')
  return codes.map(([, code]) => code!)
}

/** Lines of a table before its first row. */
const TABLE_HEAD = 2

/** The part of a page between the marks of a source; `JOINERY_UPDATE_DOCS=1` writes it anew. */
export function section(page: string, source: string, lines: readonly string[]): { found: string; expected: string } {
  if (lines.length <= TABLE_HEAD)
    throw new Error(`${page}: nothing was found in ${source}, so there is nothing to compare`)
  const file = `${root}docs/${page}`
  const expected = `\n${lines.join('\n')}\n`
  const begin = `<!-- from ${source} -->\n`
  const end = `\n<!-- end of ${source} -->`
  let text = readFileSync(file, 'utf8')
  if (process.env.JOINERY_UPDATE_DOCS === '1') {
    const from = text.indexOf(begin)
    const to = text.indexOf(end)
    text =
      from < 0
        ? `${text.trimEnd()}\n\n## ${source}\n\n${begin}${expected}${end}\n`
        : text.slice(0, from + begin.length) + expected + text.slice(to)
    writeFileSync(file, text)
  }
  const from = text.indexOf(begin)
  return { found: from < 0 ? '' : text.slice(from + begin.length, text.indexOf(end)), expected }
}

/** Separates the introduction of a reference page from what the tests write. */
const GENERATED = '<!-- The tests write everything below: JOINERY_UPDATE_DOCS=1. -->\n'

/**
 * A page of `docs/reference` with a section for each source, in this order. `JOINERY_UPDATE_DOCS=1` writes the
 * sections.
 */
export function referencePage(
  page: string,
  tables: readonly (readonly [source: string, lines: readonly string[]])[],
): { found: string; expected: string } {
  const file = `${root}docs/reference/${page}`
  const expected = tables
    .map(([source, lines]) => `\n## ${headingOf(source)}\n\n[\`${source}\`](../../${source})\n\n${lines.join('\n')}\n`)
    .join('')
  const [introduction, found = ''] = readFileSync(file, 'utf8').split(GENERATED)
  if (process.env.JOINERY_UPDATE_DOCS !== '1') return { found, expected }
  writeFileSync(file, `${introduction}${GENERATED}${expected}`)
  return { found: expected, expected }
}

/** `packages/storage/src/sqlite/limits.ts` is `storage/sqlite`. */
function headingOf(source: string): string {
  return source.replace(
    /^packages\/|(?<=client)\/src\/common|\/src(\/features)?|\/wire|\/(errors|limits)?\.ts$|\.ts$/g,
    '',
  )
}
