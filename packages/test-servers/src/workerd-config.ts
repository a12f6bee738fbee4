/** Writes the Cap'n Proto configuration of `workerd`. Unlike `wrangler.json`, it can restrict outbound connections. */

export interface WorkerSettings {
  /** Maps binding names to exported classes, such as `{ TENANTS: 'Tenant' }`. Each object has SQLite on disk. */
  readonly objects?: Readonly<Record<string, string>>
  /** Text bindings, which is how variables and secrets reach a Worker. */
  readonly bindings?: Readonly<Record<string, string>>
  /** The binding names of R2 buckets, which the R2 service built into `workerd` keeps on disk. */
  readonly buckets?: readonly string[]
  /** Default: `['nodejs_compat']`. */
  readonly compatibilityFlags?: readonly string[]
  readonly compatibilityDate?: string
  /** The isolate restarts if it needs more memory. Default: 128, as on Cloudflare. 0 means no limit. */
  readonly memoryMb?: number
}

const COMPATIBILITY_DATE = '2026-12-01'

/** Quotes a string. Cap'n Proto has the escapes of JSON except `\u`, which only control characters need. */
const quote = (text: string): string => JSON.stringify(text)

const R2_SERVICES = `
  (name = "blobs", bucket = (path = "r2", localDisk = "disk")),
  (name = "r2", worker = (
    modules = [(name = "r2.js", bundled = "/workerd/r2.js")],
    compatibilityDate = "${COMPATIBILITY_DATE}",
    bindings = [(name = "BLOBS", service = "blobs")]))`

function bindingsOf({ objects = {}, bindings = {}, buckets = [] }: WorkerSettings): string[] {
  const binding = (name: string, value: string) => `(name = ${quote(name)}, ${value})`
  const props = (name: string) => quote(JSON.stringify({ bucket: name.toLowerCase() }))
  return [
    ...Object.entries(objects).map(([name, type]) => binding(name, `durableObjectNamespace = ${quote(type)}`)),
    ...Object.entries(bindings).map(([name, text]) => binding(name, `text = ${quote(text)}`)),
    ...buckets.map((name) => binding(name, `r2Bucket = (name = "r2", props = (json = ${props(name)}))`)),
  ]
}

/** Returns a configuration that serves `worker.js` and keeps its data in `data/`. */
export function workerdConfig(settings: WorkerSettings, port: number): string {
  const { compatibilityDate = COMPATIBILITY_DATE, compatibilityFlags = ['nodejs_compat'], memoryMb = 128 } = settings
  const namespaces = [...new Set(Object.values(settings.objects ?? {}))]
    .map(quote)
    .map((name) => `(className = ${name}, uniqueKey = ${name}, enableSql = true)`)
  return `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  sockets = [(name = "http", address = "127.0.0.1:${port}", http = (), service = "main")],
  services = [
    (name = "main", worker = (
      modules = [(name = "worker.js", esModule = embed "worker.js")],
      compatibilityDate = ${quote(compatibilityDate)},
      compatibilityFlags = [${compatibilityFlags.map(quote).join(', ')}],
      bindings = [${bindingsOf(settings).join(', ')}],
      durableObjectNamespaces = [${namespaces.join(', ')}],
      durableObjectStorage = (localDisk = "disk"),
      limits = (memoryMb = ${memoryMb}))),
    (name = "internet", network = (allow = ["127.0.0.0/8", "::1/128"])),
    (name = "disk", disk = (path = "data", writable = true)),${settings.buckets?.length ? R2_SERVICES : ''}
  ]);
`
}
