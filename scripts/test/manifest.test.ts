import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { entries } from '../package/entries.mjs'
import { derivedManifest } from '../package/manifest.mjs'
import { packages, readManifest, root } from '../package/packages.mjs'

test('joinery exports and asks for what its packages do: otherwise run node scripts/package/manifest.mjs', () => {
  const { bin, exports, dependencies, optionalDependencies, peerDependencies, peerDependenciesMeta } = readManifest(
    root,
  ) as ReturnType<typeof derivedManifest>
  expect({ bin, exports, dependencies, optionalDependencies, peerDependencies, peerDependenciesMeta }).toEqual(
    derivedManifest(),
  )
  expect(Object.keys(exports).length).toBeGreaterThan(40)
})

test('the reference lists exactly the entry points', () => {
  const page = readFileSync(join(root, 'docs/reference/imports.md'), 'utf8')
  const documented = entries.map(({ specifier }) => specifier)
  expect([...new Set(page.match(/(?<=`)joinery[\w/-]*(?=`)/g))].sort()).toEqual(documented)
})

test('no entry point is a pattern, which would publish every new file', () => {
  expect(Object.keys(readManifest(root).exports).filter((path) => path.includes('*'))).toEqual([])
})

test('the packages have one version', () => {
  const { version } = readManifest(root)
  expect(packages().map(({ name, manifest }) => [name, manifest.version])).toEqual(
    packages().map(({ name }) => [name, version]),
  )
})
