/** Checks what pages weigh, minified and gzipped, when they are built from the packed package. */
import { weigh } from '../bench/lib/weigh.mjs'
import { weighPage, weighWithoutMigrations } from './size/bundlers.mjs'
import { withPackedProject } from './size/packed.mjs'
import { encryptedPages, pages } from './size/pages.mjs'
import { report } from './size/report.mjs'

/** `all` includes the code that migrates stored data, which loads only if a browser has such data. */
const budgets = [
  { page: 'text', bundler: 'esbuild', first: 107_800, all: 113_300 },
  { page: 'text', bundler: 'Vite', first: 103_600, all: 108_800 },
  { page: 'text', bundler: 'webpack', first: 108_800, all: 114_000 },
  { page: 'a list of records', bundler: 'esbuild', first: 120_300, all: 125_700 },
]

/** The text page with the templates' bundler, less what the split into chunks adds to its first load. */
const TEXT_LIMIT_BYTES = 100_000

/** What encryption adds to the first load. */
const encryptionBudgets = [
  { page: 'text', bundler: 'esbuild', added: 72_500 },
  { page: 'text', bundler: 'Vite', added: 70_200 },
  { page: 'a map of records', bundler: 'esbuild', added: 61_300 },
  { page: 'a map of records', bundler: 'Vite', added: 60_700 },
]

/** The README's page: one file, including the code that could load later. */
const TYPICAL_LIMIT_BYTES = 161_100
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
