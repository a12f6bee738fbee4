/** Route names for metrics and log lines. They contain no ids, so their number is bounded. */

/** Returns a function that maps a path to its route, such as `/v1/docs/{docID}`, or to `unknown`. */
export function routeNames(registered: readonly { readonly path: string }[]): (path: string) => string {
  const paths = new Set(registered.map(({ path }) => path).filter((path) => /^\/[^*]+$/.test(path)))
  const routes = Array.from(paths, (path) => ({
    name: path.replaceAll(/:(\w+)/g, '{$1}'),
    // A top-level route also matches its subpaths, such as a web page's assets.
    pattern: new RegExp(`^${path.replaceAll(/:\w+/g, '[^/]+')}${path.includes('/', 1) ? '$' : '(/|$)'}`),
  }))
  return (path) => routes.find(({ pattern }) => pattern.test(path))?.name ?? 'unknown'
}
