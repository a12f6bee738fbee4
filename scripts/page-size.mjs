/**
 * What pages load first, minified and gzipped, with everything that it imports. Code that loads later, when it is first used, does not count.
 * Fails above the limits.
 */
import { firstLoad } from './first-load.mjs'

const sdk = `
  import { createClient } from './packages/client/dist/index.js'
  import { defineSchema, text } from './packages/core/dist/index.js'
  console.log(createClient, defineSchema, text)
`
const pages = [
  { name: 'client SDK and a document of one text', limitBytes: 75_100, contents: sdk },
  {
    name: 'client SDK in a page with IndexedDB and tabs, and a document of one text',
    limitBytes: 85_650,
    contents: `${sdk} import { browserStorage } from './packages/client/dist/browser.js'; console.log(browserStorage)`,
  },
]

for (const { name, limitBytes, contents } of pages) {
  const bytes = await firstLoad(contents)
  console.log(`  ${name}, loaded first\n  Size limit: ${limitBytes} B\n  Size:       ${bytes} B\n`)
  if (bytes > limitBytes) process.exitCode = 1
}
