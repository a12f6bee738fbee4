/**
 * What pages load first, minified and gzipped, with everything that it imports. Code that loads later, when it is first used, does not count.
 * They import the published package. The last page is the README's: one file, including that code. Fails above the limits.
 */
import { join } from 'node:path'
import { weigh } from '../bench/lib/weigh.mjs'
import { firstLoad } from './first-load.mjs'

const sdk = `
  import { createClient } from 'joinery/client'
  import { defineSchema, text } from 'joinery'
  console.log(createClient, defineSchema, text)
`
const pages = [
  { name: 'client SDK and a document of one text', limitBytes: 76_050, contents: sdk },
  {
    name: 'client SDK in a page with IndexedDB and tabs, and a document of one text',
    limitBytes: 94_400,
    contents: `${sdk} import { browserStorage } from 'joinery/client/browser'; console.log(browserStorage)`,
  },
]

const TYPICAL_LIMIT_BYTES = 133_850
const typical = `
  export { defineSchema, list, lww, orMap, orSet, pnCounter, struct, text, ewFlag, mvRegister } from 'joinery'
  export { createClient } from 'joinery/client'
  export { browserStorage } from 'joinery/client/browser'
`

/** @param {string} name @param {number} limitBytes @param {number} bytes */
function report(name, limitBytes, bytes) {
  console.log(`  ${name}\n  Size limit: ${limitBytes} B\n  Size:       ${bytes} B\n`)
  if (bytes > limitBytes) process.exitCode = 1
}

for (const { name, limitBytes, contents } of pages)
  report(`${name}, loaded first`, limitBytes, await firstLoad(contents))
report(
  'a typical page, without splitting',
  TYPICAL_LIMIT_BYTES,
  (await weigh(typical, { home: join(import.meta.dirname, '..') })).gzip,
)
