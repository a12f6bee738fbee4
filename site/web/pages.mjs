/** Collects the content of the site: README.md, docs/, and whatever they link to in the repository. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, extname, join, relative } from 'node:path'
import { root } from '../../scripts/package/packages.mjs'

/**
 * @typedef {object} Page
 * @property {string} path of the Markdown file in the site
 * @property {string} title
 * @property {string} text whose links lead to paths in the site
 * @property {boolean} isListing whether the page stands for a folder or a source file
 */

const IMAGE = /\.(png|svg|jpg|webp)$/
/** Matches the target of a relative link or image. It also matches code, so that links in code are passed over. */
const LINK = /^(`{3,})[\s\S]*?^\1|(?<!\\)`[^`\n]+`|(?<=[^\\]\]\(| src="| srcset=")(?!\w+:)(?<target>[^)"#\s]+)/gm

const isFolder = (/** @type {string} */ path) => statSync(join(root, path)).isDirectory()

/** Returns the place in the site of a file or folder of the repository. @param {string} path */
function placeOf(path) {
  if (isFolder(path)) return join(path, 'index.md')
  if (IMAGE.test(path) || path.endsWith('.md')) return path.replace(/README\.md$/, 'index.md')
  return `${path.replaceAll('.', '-')}.md`
}

/** Returns a file or folder as Markdown. @param {string} path */
function markdownOf(path) {
  if (isFolder(path)) {
    const names = readdirSync(join(root, path)).filter((name) => !/^(\.|dist$|node_modules$)/.test(name))
    return `# ${path}\n\n${names.map((name) => `- [${name}](${name})\n`).join('')}`
  }
  const text = readFileSync(join(root, path), 'utf8')
  return path.endsWith('.md') ? text : `# ${path}\n\n\`\`\`\`${extname(path).slice(1)}\n${text}\n\`\`\`\`\n`
}

/** @param {string} source @param {Set<string>} sources receives the targets of the page's links @returns {Page} */
function readPage(source, sources) {
  const path = placeOf(source)
  const text = markdownOf(source).replace(LINK, (match, _fence, target) => {
    if (target === undefined) return match
    const linked = join(dirname(path), target)
    if (linked.startsWith('..') || !existsSync(join(root, linked)))
      throw new Error(`${source} has a dead link: ${target}`)
    const readme = join(linked, 'README.md')
    sources.add(existsSync(join(root, readme)) ? readme : linked)
    return `./${relative(dirname(path), placeOf(linked))}`
  })
  const title = /^# (.*)$/m.exec(text)?.[1].replaceAll('`', '') ?? basename(source)
  return { path, title, text, isListing: !source.endsWith('.md') }
}

/** Returns the pages and the paths of their images. Throws if a link leads to no file. */
export function collect() {
  const manual = readdirSync(join(root, 'docs'), { recursive: true }).filter((name) => name.endsWith('.md'))
  const sources = new Set(['README.md', ...manual.sort().map((name) => join('docs', name))])
  const pages = []
  for (const source of sources) if (!IMAGE.test(source)) pages.push(readPage(source, sources))
  return { pages, images: [...sources].filter((source) => IMAGE.test(source)) }
}
