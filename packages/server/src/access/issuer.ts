/** Compares issuer names, allowing for the spelling variants of sign-in services. */

/** Entra ID's placeholder for the directory id in the issuer of a multi-tenant application. */
const TENANT_PLACEHOLDER = '{tenantid}'

/** Matches the hosts of Entra ID (workforce and customer tenants) in the public and national clouds. */
const entraHost =
  /^(?:login\.microsoftonline\.(?:com|us)|login\.partner\.microsoftonline\.cn|sts\.windows\.net|[\w-]+\.ciamlogin\.com)\//

/** Google's issuer appears with and without `https://`, and Auth0's has a trailing slash that is easy to overlook. */
function normalized(issuer: string): string {
  return issuer.replace(/^https:\/\//, '').replace(/\/$/, '')
}

export function isMultiTenant(issuer: string): boolean {
  return issuer.includes(TENANT_PLACEHOLDER)
}

export function isEntra(issuer: string): boolean {
  return entraHost.test(normalized(issuer))
}

/** Compares two issuers. The token's `tid` claim replaces the placeholder in a multi-tenant issuer. */
export function isIssuer(expected: string, found: unknown, tid?: unknown): boolean {
  if (typeof found !== 'string') return false
  const resolved = typeof tid === 'string' ? expected.split(TENANT_PLACEHOLDER).join(tid) : expected
  return normalized(resolved) === normalized(found)
}
