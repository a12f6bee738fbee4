export interface HostPort {
  /** A host name or IP address. IPv6 addresses have no brackets. */
  readonly host: string
  readonly port: number
}

/** Parses `HOST:PORT`, or `[HOST]:PORT` for IPv6. Returns undefined for invalid input. */
export function parseHostPort(text: string): HostPort | undefined {
  const [, host, digits] = /^(\[[0-9a-fA-F:.]+\]|[^\s:/?#@[\]]+):(\d{1,5})$/.exec(text) ?? []
  const port = Number(digits)
  if (host === undefined || port > 65_535) return undefined
  return { host: host.replace(/^\[|\]$/g, ''), port }
}
