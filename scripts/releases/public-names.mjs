/** Finds out which names of a released package were public, and in which source modules they are defined. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { nameInJoinery, readManifest } from '../package/packages.mjs'

const REEXPORT = /^export (?:\{([^}]*)\}|\*) from '(\.[^']+)'/gm

/**
 * @typedef {object} Entry
 * @property {string} source
 * @property {string} built
 * @property {string} specifier imports it from today's `joinery`
 * @property {string[]} [names] its public values, unless all of them are public
 */

/** Returns the published entries of a package. Releases without a list published all. @param {string} folder */
export function entriesOf(folder) {
  const list = join(folder, '../../scripts/package/entries.json')
  if (!existsSync(list)) return exportsOf(folder)
  const { documented, frozen } = JSON.parse(readFileSync(list, 'utf8'))
  return exportsOf(folder).flatMap((entry) => {
    if (documented.includes(entry.specifier)) return [entry]
    return entry.specifier in frozen ? [{ ...entry, names: frozen[entry.specifier].values?.split(' ') ?? [] }] : []
  })
}

/** @param {string} folder of the package @returns {Entry[]} */
function exportsOf(folder) {
  return Object.entries(readManifest(folder).exports).flatMap(
    ([path, { '@joinery/source': source, default: built }]) => {
      const modules = path.endsWith('*') ? readdirSync(join(folder, dirname(source))) : ['']
      return modules.map((file) => {
        const named = (/** @type {string} */ pattern) => pattern.replace('*', basename(file, '.ts'))
        const specifier = nameInJoinery(`@joinery/${basename(folder)}${named(path).slice(1)}`)
        return { source: join(folder, named(source)), built: join(folder, named(built)), specifier }
      })
    },
  )
}

/**
 * Tests import public names from the modules that define them, too.
 * @param {Entry[]} entries
 * @returns {Map<string, Set<string>>} by source module, the statements that export its public names from `joinery`
 */
export function reexportsOf(entries) {
  /** @type {Map<string, Map<string, string>>} */
  const modules = new Map()
  /**
   * @param {string} file
   * @param {string} specifier
   * @param {Map<string, string> | undefined} names public ones by local name; undefined for all
   */
  function visit(file, specifier, names) {
    const statements = modules.get(file) ?? new Map()
    modules.set(file, statements)
    if (names === undefined) statements.set(`* ${specifier}`, `export * from '${specifier}'`)
    for (const [local, name] of names ?? []) statements.set(local, `export { ${name} as ${local} } from '${specifier}'`)
    for (const [, list, from] of readFileSync(file, 'utf8').matchAll(REEXPORT)) {
      if (list === undefined && names !== undefined) continue
      visit(join(dirname(file), from), specifier, list === undefined ? undefined : publicOf(list, names))
    }
  }
  for (const { source, specifier, names } of entries) {
    visit(source, specifier, names && new Map(names.map((name) => [name, name])))
  }
  return new Map([...modules].map(([file, statements]) => [file, new Set(statements.values())]))
}

/** @param {string} list as in `export { … } from` @param {Map<string, string> | undefined} names */
function publicOf(list, names) {
  const found = new Map()
  for (const item of list.replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, '').split(',')) {
    const [, local, exported = local] = /^(\w+)(?: as (\w+))?$/.exec(item.trim()) ?? []
    const name = names === undefined ? exported : names.get(exported)
    if (name !== undefined) found.set(local, name)
  }
  return found
}
