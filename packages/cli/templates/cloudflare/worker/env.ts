/** The bindings and secrets that `wrangler.jsonc` declares. */
export interface Env {
  readonly TENANTS: DurableObjectNamespace
  readonly FILES: R2Bucket
  readonly ACCESS_CODE?: string
  readonly JOINERY_ADMIN_KEY?: string
  readonly TOKEN_SECRET?: string
}
