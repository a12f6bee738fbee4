/** Checks what pages weigh, minified and gzipped, when they are built from the packed package. */
import { weigh } from '../bench/lib/weigh.mjs'
import { weighPage, weighWithoutMigrations } from './size/bundlers.mjs'
import { withPackedProject } from './size/packed.mjs'
import { encryptedPages, pages } from './size/pages.mjs'
import { report } from './size/report.mjs'

/** `all` includes the code that migrates stored data, which loads only if a browser has such data. */
const budgets = [
  { page: 'text', bundler: 'esbuild', first: 108_200, all: 113_800 },
  { page: 'text', bundler: 'Vite', first: 104_000, all: 109_400 },
  { page: 'text', bundler: 'webpack', first: 109_200, all: 114_500 },
  { page: 'a list of records', bundler: 'esbuild', first: 120_700, all: 126_200 },
]

/** The text page with the templates' bundler, less what the split into chunks adds to its first load. */
const TEXT_LIMIT_BYTES = 100_000

/** What encryption adds to the first load. */
const encryptionBudgets = [
  { page: 'text', bundler: 'esbuild', added: 74_800 },
  { page: 'text', bundler: 'Vite', added: 72_200 },
  { page: 'a map of records', bundler: 'esbuild', added: 63_500 },
  { page: 'a map of records', bundler: 'Vite', added: 62_700 },
]

/** The README's page: one file, including the code that could load later. */
const TYPICAL_LIMIT_BYTES = 161_800
const typical = `
  export { defineSchema, list, lww, orMap, orSet, pnCounter, struct, text, ewFlag, mvRegister } from 'joinery'
  export { createClient } from 'joinery/client'
`

await withPackedProject(async (home) => {
  for (const { page, bundler, first, all } of budgets) {
    const weight = await weighPage(pages[page], bundler, home)
    report(`${page} (${bundler}), first load`, first, weight.first)
    report(`${page} (${bundler}), all files`, all, weight.all)
  }
  report('text (Vite), one file without migrations', TEXT_LIMIT_BYTES, await weighWithoutMigrations(pages.text, home))
  for (const { page, bundler, added } of encryptionBudgets) {
    const plain = await weighPage(encryptedPages[page].plain, bundler, home)
    const encrypted = await weighPage(encryptedPages[page].encrypted, bundler, home)
    report(`encryption of ${page} (${bundler}), added to the first load`, added, encrypted.first - plain.first)
  }
  report('a typical page, without splitting', TYPICAL_LIMIT_BYTES, (await weigh(typical, { home })).gzip)
})
