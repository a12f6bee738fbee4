/** Checks the links to headings in the built site. VitePress checks only that pages exist. */
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Returns the links whose heading is missing. @param {string} folder @param {import('./pages.mjs').Page[]} pages */
export function deadAnchors(folder, pages) {
  const paths = pages.map(({ path }) => path.replace(/md$/, 'html'))
  const html = new Map(paths.map((path) => [path, readFileSync(join(folder, path), 'utf8')]))
  const ids = new Set(
    paths.flatMap((path) => Array.from(html.get(path).matchAll(/ id="([^"]+)"/g), ([, id]) => `${path}#${id}`)),
  )
  return paths.flatMap((path) =>
    [...html.get(path).matchAll(/<a href="(\.[^"#]*)?(#[^"]+)"/g)]
      .map(
        ([, to, hash]) =>
          (to ? join(dirname(path), to.replace(/\/$/, '/index.html')) : path) + decodeURIComponent(hash),
      )
      .filter((link) => !ids.has(link))
      .map((link) => `${path} has a dead link: ${link}`),
  )
}
