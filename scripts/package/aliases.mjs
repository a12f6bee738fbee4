/**
 * The `@joinery/…` packages as they are published: other names for modules of `joinery`. So there is one copy of each,
 * whichever names an application and what it uses import.
 */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { entries } from './entries.mjs'
import { commonFields, nameInJoinery, packages, root } from './packages.mjs'

/** Its command and its modules are `joinery` itself. */
const WITHOUT_ALIAS = 'cli'

/**
 * Dependencies that are optional peers of `joinery`, but come with the alias that needs them.
 * @type {Record<string, string[]>}
 */
const INSTALLED_WITH = { testing: ['fast-check'] }

/** Writes each into a folder of its own. @param {string} into @returns {string[]} the folders */
export function writeAliases(into) {
  const common = commonFields()
  return packages()
    .filter(({ name }) => name !== WITHOUT_ALIAS)
    .map((one) => {
      const folder = join(into, one.name)
      /** @type {Record<string, string>} */
      const exports = {}
      for (const { subpath: path, specifier } of entries.filter(({ workspace }) => workspace === one.name)) {
        const module = path === '.' ? './index' : path
        const file = join(folder, module)
        const text = `export * from '${specifier}'\n`
        mkdirSync(dirname(file), { recursive: true })
        writeFileSync(`${file}.js`, text)
        writeFileSync(`${file}.d.ts`, text)
        exports[path] = `${module}.js`
      }
      const { name, description } = one.manifest
      const peers = (INSTALLED_WITH[one.name] ?? []).map((peer) => [peer, one.manifest.peerDependencies?.[peer]])
      const manifest = {
        name,
        description,
        ...common,
        exports: { ...exports, './package.json': './package.json' },
        dependencies: { joinery: common.version, ...Object.fromEntries(peers) },
      }
      writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
      writeFileSync(join(folder, 'README.md'), readme(name, description))
      copyFileSync(join(root, 'LICENSE'), join(folder, 'LICENSE'))
      return folder
    })
}

/** @param {string} name @param {string} description */
const readme = (name, description) => `# ${name}

${description}

This package gives modules of \`joinery\` the names that they have in its repository. New
applications install \`joinery\` and import \`${nameInJoinery(name)}\`.
`
