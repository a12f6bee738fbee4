/**
 * Serves a built application's static files from memory. Browsers cache files with hashed names indefinitely and
 * revalidate all others. By default, pages can load only same-origin resources.
 */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { MiddlewareHandler } from 'hono'
import { getMimeType } from 'hono/utils/mime'
import type { HttpEnv } from './context.ts'
import { StartError } from './start-error.ts'

/** A built web application to serve beside the API. */
export interface SiteOptions {
  /** The folder with the build output. File names in its `assets` subfolder must contain a content hash. */
  readonly folder: string
  /** The file served at `/`, for folders that contain several entry pages. Default: `index.html`. */
  readonly index?: string
  /** Path prefixes handled by client-side routing, such as `/list/`. */
  readonly pages: readonly string[]
  /** Functions that generate a JSON response on each request, keyed by path. */
  readonly made?: Readonly<Record<string, () => object>> | undefined
  /** Folders of additional applications by path prefix, such as `/pages/`. Unknown subpaths get their index page. */
  readonly below?: Readonly<Record<string, string>>
  /** Additional `img-src` sources of the content security policy, such as `https:`, by path prefix. */
  readonly imageSources?: Readonly<Record<string, readonly string[]>> | undefined
}

/** A web application whose files have been read and are ready to serve. */
export interface Site extends Pick<SiteOptions, 'pages' | 'made' | 'imageSources'> {
  /** The static files, by URL path. */
  readonly files: ReadonlyMap<string, SiteFile>
  /** Path prefixes of additional applications. Each index page is served at its prefix. */
  readonly others?: readonly string[]
}

interface SiteFile {
  readonly type: string
  readonly etag: string
  readonly caching: string
  readonly body: Uint8Array<ArrayBuffer>
  /** The gzipped body, computed on first use. Undefined if compression saves too little. */
  readonly gzip: Uint8Array<ArrayBuffer> | undefined
}

function policyFor(path: string, { imageSources = {} }: Site): string {
  const images = Object.entries(imageSources).flatMap(([prefix, sources]) => (path.startsWith(prefix) ? sources : []))
  return [
    "default-src 'none'",
    ...['script', 'style', 'font', 'connect', 'manifest', 'worker'].map((what) => `${what}-src 'self'`),
    // `blob:` allows images that the page holds in memory.
    ["img-src 'self' blob:", ...images].join(' '),
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ')
}

const FOR_EVER = 'public, max-age=31536000, immutable'
const GZIP_RATIO_MAX = 0.9

/**
 * Loads a site into memory. Throws `START_SITE_INVALID` if files are missing or exceed `siteBytesMax`.
 *
 * @param place the URL path under which the site is served.
 */
export function readSite(options: SiteOptions, siteBytesMax: number, place = '/'): Site {
  const { folder, index = 'index.html', pages, made, below = {} } = options
  const files = new Map<string, SiteFile>()
  let bytes = 0
  const others = Object.entries(below).map(([at, from]) => [at, from, 'index.html'] as const)
  for (const [at, from, page] of [[place, folder, index] as const, ...others]) {
    for (const path of pathsIn(from)) {
      const body = new Uint8Array(readFileSync(path))
      bytes += body.length
      if (bytes > siteBytesMax) invalid(from, `exceeds the limit of ${siteBytesMax} bytes`)
      const name = at + relative(from, path).split(sep).join('/')
      files.set(name, siteFile(name, body))
    }
    const found = files.get(`${at}${page}`)
    if (found === undefined) return invalid(from, `has no ${page}`)
    files.set(at, found)
  }
  return { files, pages, made, imageSources: options.imageSources, others: Object.keys(below) }
}

function pathsIn(folder: string): string[] {
  try {
    const entries = readdirSync(folder, { recursive: true, withFileTypes: true })
    return entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name))
  } catch (cause) {
    return invalid(folder, 'cannot be read', cause)
  }
}

function invalid(folder: string, what: string, cause?: unknown): never {
  const message = `the static site folder ${folder} ${what}`
  throw new StartError('START_SITE_INVALID', message, 'Build the pages first (npm run build).', { cause })
}

function siteFile(name: string, body: Uint8Array<ArrayBuffer>): SiteFile {
  let packed: Uint8Array<ArrayBuffer> | undefined
  return {
    type: getMimeType(name) ?? 'application/octet-stream',
    etag: `"${createHash('sha256').update(body).digest('base64url').slice(0, 27)}"`,
    caching: /^(\/\w+)?\/assets\//.test(name) ? FOR_EVER : 'no-cache',
    body,
    get gzip() {
      packed ??= new Uint8Array(gzipSync(body, { level: 9 }))
      return packed.length < body.length * GZIP_RATIO_MAX ? packed : undefined
    },
  }
}

/** Serves the site's files and passes all other requests to the next handler. */
export function siteHandler(site: Site): MiddlewareHandler<HttpEnv> {
  const { files, made = {} } = site
  return async (c, next) => {
    const { path, method } = c.req
    const isRead = method === 'GET' || method === 'HEAD'
    const make = isRead && Object.hasOwn(made, path) ? made[path] : undefined
    if (make !== undefined) return c.json(make(), 200, { 'Cache-Control': 'no-store' })
    const file = isRead ? (files.get(path) ?? files.get(pageOf(path, site))) : undefined
    if (file === undefined) return await next()
    c.header('Content-Security-Policy', policyFor(path, site))
    c.header('Cross-Origin-Opener-Policy', 'same-origin')
    c.header('Cache-Control', file.caching)
    c.header('ETag', file.etag)
    c.header('Vary', 'Accept-Encoding', { append: true })
    if (isKnown(c.req.header('if-none-match'), file.etag)) return c.body(null, 304)
    c.header('Content-Type', file.type)
    const takesGzip = /\bgzip\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i.test(c.req.header('accept-encoding') ?? '')
    const packed = takesGzip ? file.gzip : undefined
    if (packed === undefined) return c.body(file.body)
    c.header('Content-Encoding', 'gzip')
    return c.body(packed)
  }
}

/** Returns the path of the index page for a client-side route, or an empty string for any other path. */
function pageOf(path: string, { pages, others = [] }: Site): string {
  const isBelow = (prefix: string): boolean => path.startsWith(prefix) && path.length > prefix.length
  return others.find(isBelow) ?? (pages.some(isBelow) ? '/' : '')
}

function isKnown(header: string | undefined, etag: string): boolean {
  return (header ?? '').split(',').some((each) => each.trim().replace(/^W\//, '') === etag)
}
