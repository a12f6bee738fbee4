/** Links and paths in the Markdown files of the repository lead to files and headings that exist. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { guideFiles } from '../vitest/guides.ts'

const root = join(import.meta.dirname, '..', '..')
const pages = markdownIn('')

/** Markdown files of a folder and those below it, without what is installed, built or hidden. */
function markdownIn(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (/^(\.|(node_modules|dist|lib|release|coverage)$)/.test(entry.name)) return []
    const path = join(folder, entry.name)
    if (entry.isDirectory()) return markdownIn(path)
    return path.endsWith('.md') ? [path] : []
  })
}

/** The text of a page without its code blocks. */
function prose(file: string): string {
  return readFileSync(file, 'utf8').replace(/^```[\s\S]*?^```/gm, '')
}

const knownAnchors = new Map<string, Set<string>>()

/** The anchors that GitHub gives to the headings of a page. */
function anchors(file: string): Set<string> {
  const known = knownAnchors.get(file)
  if (known !== undefined) return known
  const found = new Set<string>()
  knownAnchors.set(file, found)
  for (const [, heading = ''] of prose(file).matchAll(/^#+ (.*)$/gm)) {
    const slug = heading
      .replace(/\]\([^)]*\)/g, '')
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_\- ]/gu, '')
      .replaceAll(' ', '-')
    let anchor = slug
    for (let i = 1; found.has(anchor); i += 1) anchor = `${slug}-${i}`
    found.add(anchor)
  }
  return found
}

test.each(pages)('%s has no dead links', (page) => {
  const links = prose(join(root, page)).matchAll(/\]\((?!https?:|mailto:)([^)#\s]*)#?([^)\s]*)\)/g)
  const images = prose(join(root, page)).matchAll(/ src(?:set)?="([^"]+\.png)"/g)
  const dead = [...links, ...images].filter(([, path = '', anchor = '']) => {
    const file = path === '' ? join(root, page) : join(root, dirname(page), path)
    return !existsSync(file) || (anchor !== '' && !anchors(file).has(anchor))
  })
  expect(dead.map(([link]) => link)).toEqual([])
})

test('each page of a guide is in its table of contents, so that its examples are tested', () => {
  const guides = markdownIn('docs/guides')
  const listed = guides.filter((page) => dirname(page) === 'docs/guides').flatMap(guideFiles)
  expect(listed.toSorted()).toEqual(guides.map((page) => join(root, page)).toSorted())
})

test('paths in the pages exist', () => {
  const path = /`((?:apps|bench|deploy|docs|examples|packages|scripts)\/[\w./-]+)`/g
  const named = pages.flatMap((page) =>
    [...prose(join(root, page)).matchAll(path)].map(([, found = '']) => ({ page, found })),
  )
  expect(named.length).toBeGreaterThan(50)
  const isBuilt = (path: string) => path.endsWith('/dist')
  expect(named.filter(({ found }) => !isBuilt(found) && !existsSync(join(root, found)))).toEqual([])
})

test('docs/architecture.md names files and folders that exist', () => {
  const paths = [...prose(join(root, 'docs/architecture.md')).matchAll(/`([a-z-]+\/src[\w./-]*)`/g)].map(
    ([, path = '']) => path,
  )
  expect(paths.length).toBeGreaterThan(30)
  expect(paths.filter((path) => !existsSync(join(root, 'packages', path)))).toEqual([])
})

test('guides and protocols name limits, errors and metrics that exist', () => {
  const reference = ['limits', 'errors', 'metrics'].map((page) =>
    readFileSync(join(root, `docs/reference/${page}.md`), 'utf8'),
  )
  const known = new Set([...reference.join('\n').matchAll(/`(\w+)`/g)].map(([, name]) => name))
  const names =
    /`(\w+Max|joinery_\w+|(?:CATALOG|CLIENT|CLUSTER|CORE|DATA|NODE|REPLICATION|STORE|TRANSPORT)_[A-Z_]+[A-Z])`/g
  const unknown = pages
    .filter((page) => /^(README|SECURITY|docs\/(guides|protocol|decisions)\/[\w/-]+)\.md$/.test(page))
    // That page also names what has been removed.
    .filter((page) => page !== 'docs/guides/upgrading.md')
    .flatMap((page) => [...prose(join(root, page)).matchAll(names)].map(([, name = '']) => `${page}: ${name}`))
    .filter((found) => !known.has(found.split(': ')[1]) && !/: (NODE_KEY|CLUSTER_URL)$/.test(found))
  expect(unknown).toEqual([])
})
