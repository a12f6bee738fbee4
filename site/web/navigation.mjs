/** Derives the navigation from the files: folders give the hierarchy, and tables of contents the order. */
import { dirname, relative } from 'node:path'

/** @import { Page } from './pages.mjs' */
/** @typedef {{ title: string, page?: Page, children: Topic[] }} Topic */

/** Sections by path prefix. A page belongs to the first that matches. */
const SECTIONS = [
  ['Guides', /^docs\/(guides\/|tutorial)/],
  ['Reference', /^docs\/reference\//],
  ['Protocols', /^docs\/protocol\//],
  ['Benchmarks', /^bench\//],
  ['Decisions', /^docs\/decisions\//],
  ['Packages', /^(packages|apps|examples)\//],
  ['Project', /^/],
]

/** `NAME.md` and `NAME/index.md` are the parent of the pages in the folder `NAME`. @param {Page} page */
const stemOf = (page) => page.path.replace(/(\/index)?\.md$/, '')

/**
 * Sorts pages by their last link in `contents`, where its table of contents is.
 * @param {Page[]} pages @param {Page} contents
 */
function ordered(pages, contents) {
  const position = (/** @type {Page} */ page) => {
    const at = contents.text.lastIndexOf(`(./${relative(dirname(contents.path), page.path)})`)
    return at < 0 ? contents.text.length : at
  }
  return pages.toSorted((a, b) => position(a) - position(b))
}

/** Returns the sections of the site. @param {Page[]} all starting with the home page @returns {Topic[]} */
export function navigation([home, ...all]) {
  const pages = all.filter((page) => !page.isListing)
  const parentOf = (/** @type {Page} */ page) => pages.find((other) => stemOf(other) === dirname(stemOf(page)))
  const topic = (/** @type {Page} */ page) => {
    const children = pages.filter((other) => parentOf(other) === page)
    return { title: page.title, page, children: ordered(children, page).map(topic) }
  }
  const tops = ordered(
    pages.filter((page) => parentOf(page) === undefined),
    home,
  )
  const sectionOf = (/** @type {Page} */ page) => SECTIONS.find(([, pattern]) => pattern.test(page.path))[0]
  return SECTIONS.map(([title]) => ({ title, children: tops.filter((page) => sectionOf(page) === title).map(topic) }))
}
