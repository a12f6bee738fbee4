/** Selects the tests of a release that use it as an application does. */
import { readdirSync } from 'node:fs'
import { join, relative } from 'node:path'
import { build } from 'esbuild'

/** Tests that import nothing internal, but are not about the public API either. */
const NOT_ABOUT_THE_API = [
  // The repository of the release: its tools, manifests, sources and generated pages.
  /^scripts\/test\/(install|links|lint-rules|manifest|mutants|package-managers|released-build)\./,
  /^scripts\/test\/(package-entries|test-sets|web-package)\./,
  /^packages\/test-servers\//,
  /^packages\/cli\/templates\//,
  /^packages\/cli\/test\/(bundle|commands-page|container|services|templates|old-node|young-generation|upgrade\/upgrade)\./,
  /^packages\/(http-)?client\/test\/(package|platform)\./,
  /^packages\/core\/test\/errors\.test/,
  // They build earlier releases from the git history, which a staged release lacks.
  /^scripts\/test\/(earlier-\w+|compressed-stores|power-cuts)\./,
  // They replace modules, which has no effect on an installed package.
  /^packages\/(transport\/test\/libp2p\/missing|server\/test\/embedded\/failed-start)\./,
  /^packages\/(core\/test\/(fast-paths|json-ld\/missing-package)|client\/test\/(encrypted\/dishonest|files\/owners))\./,
  /\/(historical-bugs|hand-over-bugs|typing)\.(processes\.)?test\.ts$/,
  // The pages that the command serves, which are free to change.
  /^apps\/console\//,
  /^apps\/.*(\.browser|\/todo)\.test\.ts$/,
]

/** Internal modules with which shared helpers set up public parts. They are taken from the release. */
const FIXTURES = [
  'cli/src/store-url.ts',
  'server/src/access/sign-outs.ts',
  'server/src/features/quotas/open-quotas.ts',
  'server/src/permissions/rule-book.ts',
  'server/src/quotas/open-quotas.ts',
  'storage/src/testing/assert.ts',
  'storage/src/testing/random.ts',
]

/** @param {string} folder of a staged release @returns {string[]} relative paths */
export function testFilesOf(folder) {
  return ['packages', 'apps', 'examples', 'scripts']
    .flatMap((group) => readdirSync(join(folder, group), { recursive: true }).map((path) => `${group}/${path}`))
    .filter((path) => path.endsWith('.test.ts'))
    .sort()
}

/** @param {string} folder @param {string} test @param {Map<string, string>} publicCode as `stageRelease` returns it */
export async function isPublicTest(folder, test, publicCode) {
  if (NOT_ABOUT_THE_API.some((pattern) => pattern.test(test))) return false
  /** @type {import('esbuild').Plugin} */
  const onlyPublicNames = {
    name: 'only-public-names',
    setup({ onResolve, onLoad }) {
      // Follow imports of the workspace's packages, since not all of their entries and names are published.
      onResolve({ filter: /^[^./]/ }, ({ path }) =>
        /^@joinery\/(?!test-servers)/.test(path) ? undefined : { external: true },
      )
      onResolve({ filter: /^\..*\/src\// }, ({ path, resolveDir }) => {
        return FIXTURES.includes(relative(join(folder, 'packages'), join(resolveDir, path)))
          ? { external: true }
          : undefined
      })
      onLoad({ filter: /\/packages\/[^/]+\/src\// }, ({ path }) => {
        if (path.includes('/test-servers/')) return undefined
        return publicCode.has(path)
          ? { contents: `export {}\n${publicCode.get(path)}` }
          : { errors: [{ text: 'Internal' }] }
      })
    },
  }
  try {
    await build({
      entryPoints: [join(folder, test)],
      plugins: [onlyPublicNames],
      bundle: true,
      write: false,
      format: 'esm',
      platform: 'node',
      conditions: ['@joinery/source'],
      tsconfigRaw: {},
      logLevel: 'silent',
    })
    return true
  } catch (error) {
    if (error.errors?.every(({ text }) => /^(Internal|No matching export|Could not resolve)/.test(text))) return false
    throw error
  }
}
