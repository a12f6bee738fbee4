/** Builds the documentation site in site/dist, with each page as HTML and as Markdown, and `llms.txt`. */
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { build } from 'vitepress'
import { root } from '../../scripts/package/packages.mjs'
import { deadAnchors } from './anchors.mjs'
import { llmsText } from './llms.mjs'
import { navigation } from './navigation.mjs'
import { collect } from './pages.mjs'

const site = join(root, 'site')
const [content, output] = [join(site, '.content'), join(site, 'dist')]
const { pages, images } = collect()

rmSync(content, { recursive: true, force: true })
for (const { path, text } of pages) {
  mkdirSync(dirname(join(content, path)), { recursive: true })
  writeFileSync(join(content, path), text)
}
for (const image of images) cpSync(join(root, image), join(content, image))

await build(site)
cpSync(content, output, { recursive: true })
writeFileSync(join(output, 'llms.txt'), llmsText(pages[0], navigation(pages)))

const dead = deadAnchors(output, pages)
if (dead.length > 0) throw new Error(dead.join('\n'))
console.log(`Built ${pages.length} pages in site/dist. To view them: npm --prefix site run preview`)
