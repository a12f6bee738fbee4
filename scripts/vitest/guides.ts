/** Reads the manual for tests of its examples. A guide is `NAME.md` and the pages in the folder `NAME` beside it. */
import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/** Returns the files of a guide in the order of its table of contents. `page` is relative to the repository. */
export function guideFiles(page: string): string[] {
  const first = join(import.meta.dirname, '..', '..', page)
  const row = new RegExp(`^\\| \\[.*\\]\\((${basename(page, '.md')}/[\\w-]+\\.md)\\) \\|`, 'gm')
  const rows = readFileSync(first, 'utf8').matchAll(row)
  return [first, ...Array.from(rows, ([, path = '']) => join(dirname(first), path))]
}

/** Returns the text of all pages of a guide. */
export function readGuide(page: string): string {
  return guideFiles(page)
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n')
}

/** Returns the fenced code blocks of one language in a guide. */
export function codeBlocks(page: string, language: string): string[] {
  const blocks = readGuide(page).matchAll(new RegExp(`\`\`\`${language}\n([\\s\\S]*?)\`\`\``, 'g'))
  return Array.from(blocks, ([, code = '']) => code)
}
