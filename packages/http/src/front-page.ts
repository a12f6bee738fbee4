/** The default page at `/` when no web application is served. It shows a description and links. */
import { createHash } from 'node:crypto'
import type { Hono } from 'hono'
import { html, raw } from 'hono/html'
import type { HttpEnv } from './context.ts'
import type { ApiInfo } from './meta.ts'

const STYLE =
  ':root{color-scheme:light dark}body{font:16px/1.5 system-ui,sans-serif;max-width:40rem;margin:3rem auto;padding:0 1rem}'
/** A Content Security Policy that allows only the inline stylesheet `STYLE`. */
const POLICY = `default-src 'none'; style-src 'sha256-${createHash('sha256').update(STYLE).digest('base64')}'; frame-ancestors 'none'`

const LINKS: readonly (readonly [path: string, what: string])[] = [
  ['/console', 'the console: load, documents, connections and keys'],
  ['/openapi.json', 'the OpenAPI description of the API'],
  ['/readyz', 'the readiness check'],
  ['/metrics', 'metrics for Prometheus'],
]

/** Adds the page at `/`. Call this after registering the routes that the page links to. */
export function addFrontPage(app: Hono<HttpEnv>, info: Pick<ApiInfo, 'title' | 'description' | 'version'>): void {
  const paths = new Set(app.routes.map(({ path }) => path))
  const links = LINKS.filter(([path]) => paths.has(path))
  const page = html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${info.title}</title>
<style>${raw(STYLE)}</style>
<h1>${info.title}</h1>
<p>${info.description}</p>
<ul>${links.map(([path, what]) => html`<li><a href="${path}">${path}</a>: ${what}</li>`)}</ul>
<p>Version ${info.version}</p>
</html>
`
  app.get('/', async (c) => {
    c.header('Content-Security-Policy', POLICY)
    return c.html(await page)
  })
}
