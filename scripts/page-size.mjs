/** Checks what pages weigh, minified and gzipped, when they are built from the packed package. */
import { weigh } from '../bench/lib/weigh.mjs'
import { weighPage } from './size/bundlers.mjs'
import { withPackedProject } from './size/packed.mjs'
import { pages } from './size/pages.mjs'
import { report } from './size/report.mjs'

const budgets = [
  { page: 'text, no storage', bundler: 'esbuild', first: 79_500, all: 90_100 },
  { page: 'text, storage, tabs', bundler: 'esbuild', first: 100_450, all: 111_100 },
  { page: 'text, storage, tabs', bundler: 'Vite', first: 98_650, all: 109_000 },
  { page: 'text, storage, tabs', bundler: 'webpack', first: 107_450, all: 118_150 },
  { page: 'text, storage, tabs, lazy', bundler: 'esbuild', first: 65_950, all: 117_300 },
  { page: 'text, storage, tabs, lazy', bundler: 'Vite', first: 65_150, all: 115_500 },
  { page: 'text, storage, tabs, lazy', bundler: 'webpack', first: 69_550, all: 121_850 },
]

/** The README's page: one file, including the code that could load later. */
const TYPICAL_LIMIT_BYTES = 139_950
const typical = `
  export { defineSchema, list, lww, orMap, orSet, pnCounter, struct, text, ewFlag, mvRegister } from 'joinery'
  export { createClient } from 'joinery/client'
  export { browserStorage } from 'joinery/client/browser'
`

await withPackedProject(async (home) => {
  for (const { page, bundler, first, all } of budgets) {
    const weight = await weighPage(pages[page], bundler, home)
    report(`${page} (${bundler}), first load`, first, weight.first)
    report(`${page} (${bundler}), all files`, all, weight.all)
  }
  report('a typical page, without splitting', TYPICAL_LIMIT_BYTES, (await weigh(typical, { home })).gzip)
})
