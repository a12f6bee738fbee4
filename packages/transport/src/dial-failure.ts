/** Describes why a connection failed: the platform's error code, plus the host name if the DNS lookup failed. */
export function dialFailure(error: unknown): string | undefined {
  const { code, hostname } = (error ?? {}) as { readonly code?: unknown; readonly hostname?: unknown }
  if (typeof code !== 'string') return undefined
  const name = typeof hostname === 'string' ? JSON.stringify(hostname) : 'of this host'
  if (code === 'ENOTFOUND') return `the name ${name} does not resolve (ENOTFOUND)`
  if (code === 'EAI_AGAIN') return `the name ${name} could not be looked up: no DNS server responded (EAI_AGAIN)`
  return code
}
