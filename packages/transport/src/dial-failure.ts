/** Why a connection failed: the error code of the platform, and the host name if that was not found. */
export function dialFailure(error: unknown): string | undefined {
  const { code, hostname } = (error ?? {}) as { readonly code?: unknown; readonly hostname?: unknown }
  if (typeof code !== 'string') return undefined
  const name = typeof hostname === 'string' ? JSON.stringify(hostname) : 'of this host'
  if (code === 'ENOTFOUND') return `the name ${name} does not resolve (ENOTFOUND)`
  if (code === 'EAI_AGAIN') return `the name ${name} could not be looked up: no DNS server responded (EAI_AGAIN)`
  return code
}
