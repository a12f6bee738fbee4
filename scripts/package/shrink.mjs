/** Removes from the files of `@joinery/web` what neither bundlers, debuggers nor editors use. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { decode, encode } from '@jridgewell/sourcemap-codec'

/** Whether a line is blank, or only links modules. No stack frame or breakpoint is there. @param {string} line */
const isInert = (line) => /^(import .*';|export (\{.*\}|\* .*|\{.*\} from '.*');|\s*)$/.test(line)

/** Line numbers stay the same, for the source maps. @param {string} code */
function withoutDocComments(code) {
  const blank = (/** @type {string} */ comment) => (/[@#]__/.test(comment) ? comment : comment.replace(/.+/g, ''))
  return code.replace(/^ *\/\*\*(?:(?!\*\/).)*\*\/$/gms, blank)
}

/** Keeps a module's doc comments only in its declarations or, if it has none, in its map. @param {string} file */
function blankDocComments(file) {
  writeFileSync(file, withoutDocComments(readFileSync(file, 'utf8')))
  if (![file.replace(/js$/, 'd.ts'), `${file}.map`].every(existsSync)) return
  const map = JSON.parse(readFileSync(`${file}.map`, 'utf8'))
  writeFileSync(`${file}.map`, JSON.stringify({ ...map, sourcesContent: map.sourcesContent.map(withoutDocComments) }))
}

/** Drops the comment lines of a module whose source map still has them. @param {string} file */
function blankLineComments(file) {
  if (existsSync(`${file}.map`)) writeFileSync(file, readFileSync(file, 'utf8').replace(/^ *\/\/ .*$/gm, ''))
}

/**
 * Keeps the mappings of line starts and words, on lines that run. A position at punctuation maps to the word before it.
 * @param {string} file
 */
function thinMappings(file) {
  if (!existsSync(`${file}.map`)) return
  const lines = readFileSync(file, 'utf8').split('\n')
  const map = JSON.parse(readFileSync(`${file}.map`, 'utf8'))
  const kept = decode(map.mappings).map((segments, line) =>
    isInert(lines[line] ?? '')
      ? []
      : segments.filter(([column], index) => index === 0 || /[\w$#]/.test(lines[line]?.[column] ?? '')),
  )
  writeFileSync(`${file}.map`, JSON.stringify({ ...map, mappings: encode(kept) }))
}

/**
 * Indents with tabs. Only lines whose first token is mapped are changed, which excludes the inside of a template.
 * @param {string} file
 */
function indentWithTabs(file) {
  if (!existsSync(`${file}.map`)) return
  const map = JSON.parse(readFileSync(`${file}.map`, 'utf8'))
  const mappings = decode(map.mappings)
  const lines = readFileSync(file, 'utf8').split('\n')
  for (const [index, segments] of mappings.entries()) {
    const spaces = lines[index]?.search(/[^ ]/) ?? -1
    if (spaces % 4 !== 0 || segments[0]?.[0] !== spaces) continue
    lines[index] = '\t'.repeat(spaces / 4) + lines[index].slice(spaces)
    for (const segment of segments) segment[0] -= spaces - spaces / 4
  }
  writeFileSync(file, lines.join('\n'))
  writeFileSync(`${file}.map`, JSON.stringify({ ...map, mappings: encode(mappings) }))
}

/** Drops the optional fields of a source map, and the whole map if it maps nothing. @param {string} file */
function trimMap(file) {
  if (!existsSync(`${file}.map`)) return
  const { version, sources, sourcesContent, names, mappings } = JSON.parse(readFileSync(`${file}.map`, 'utf8'))
  if (/[^;]/.test(mappings)) {
    writeFileSync(`${file}.map`, JSON.stringify({ version, sources, sourcesContent, names, mappings }))
  } else {
    rmSync(`${file}.map`)
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^\/\/# sourceMappingURL=.*$/m, ''))
  }
}

/** @param {string} file */
export function shrinkModule(file) {
  for (const step of [blankDocComments, blankLineComments, thinMappings, indentWithTabs, trimMap]) step(file)
}

/** @param {string} file */
export function shrinkDeclarations(file) {
  const code = readFileSync(file, 'utf8')
  writeFileSync(
    file,
    code.replace(/^( {4})+/gm, (spaces) => '\t'.repeat(spaces.length / 4)),
  )
}
