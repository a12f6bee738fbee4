/** Finds likely mistakes in an embedded server's options. Only warns, because earlier releases accepted them. */
import type { SyncServerOptions } from './options.ts'

const types: Readonly<Record<keyof SyncServerOptions, string>> = {
  store: 'string or object',
  files: 'string or object',
  path: 'string',
  allowOrigins: 'array',
  console: 'boolean',
  insecure: 'boolean',
  privateWebhooks: 'boolean',
  authenticate: 'function',
  policy: 'function',
  tokens: 'object',
  audit: 'object',
  logger: 'object',
  peers: 'object',
  traces: 'object',
  tracer: 'object',
  limits: 'object',
  serviceLimits: 'object',
  sessionLimits: 'object',
  fileLimits: 'object',
  historyLimits: 'object',
  webhookLimits: 'object',
}

export function optionWarnings(options: SyncServerOptions): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    if (!Object.hasOwn(types, name)) return `unknown option "${name}" is ignored`
    const [expected, found] = [types[name as keyof SyncServerOptions], Array.isArray(value) ? 'array' : typeof value]
    if (value === undefined || (value === null && name !== 'authenticate') || expected.includes(found)) return []
    return `option "${name}" must be of type ${expected}, got ${value === null ? 'null' : found}`
  })
}
