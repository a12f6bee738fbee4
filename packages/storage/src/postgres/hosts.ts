/** Reads the lists of hosts that libpq accepts in a URL. Neither `URL` nor the `pg` driver knows them. */

export type Variables = Readonly<Record<string, string | undefined>>

const AUTHORITY = /^(postgres(?:ql)?:\/\/(?:[^/?#]*@)?)([^/?#]*)/

/** Returns the `HOST[:PORT]` parts of a URL, of which there is at least one. */
export function hostsOf(url: string): string[] {
  return (AUTHORITY.exec(url)?.[2] ?? '').split(',')
}

export function withHosts(url: string, hosts: readonly string[]): string {
  return url.replace(AUTHORITY, (_, start: string) => start + hosts.join(','))
}

/** Separates the parameters from a URL, which need not be valid. */
export function splitQuery(url: string): [start: string, query: URLSearchParams] {
  return [url.replace(/\?.*$/s, ''), new URLSearchParams(/\?(.*)$/s.exec(url)?.[1])]
}

/** Returns one URL for each host that is listed in the URL, in its parameter `host`, or in `PGHOST`. */
export function urlPerHost(url: string, variables: Variables): string[] {
  const hosts = hostsOf(url)
  if (hosts.length > 1) return hosts.map((host) => withHosts(url, [host]))
  const [start, query] = splitQuery(url)
  const names = (query.get('host') || hosts[0] || variables.PGHOST || '').split(',')
  if (names.length === 1) return [url]
  const ports = (query.get('port') || variables.PGPORT || '').split(',')
  if (ports.length !== 1 && ports.length !== names.length) throw new Error('expected one port, or one for each host')
  return names.map((name, i) => {
    query.set('host', name)
    query.set('port', ports[i % ports.length] || '5432')
    return `${start}?${query}`
  })
}
