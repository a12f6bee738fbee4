/** Finds the declarations that applications can reach. No others are packed, since each file costs npm time. */
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { root } from './packages.mjs'

const RELATIVE_IMPORT = /(?<=^(?!\s*\/?\*).*(?:from |import[ (])['"])\.[^'"]+/gm

const declarationOf = (/** @type {string} */ module) => module.replace(/\.(js|tsx?)$/, '.d.ts')

/**
 * Returns the declarations of these modules, and those that they import.
 * @param {string[]} modules paths from the root of the repository
 */
export function declarationsOf(modules) {
  const reached = new Set(modules.map((module) => join(declarationOf(module))))
  for (const file of reached) {
    for (const [path] of readFileSync(join(root, file), 'utf8').matchAll(RELATIVE_IMPORT)) {
      reached.add(join(dirname(file), declarationOf(path)))
    }
  }
  return reached
}
