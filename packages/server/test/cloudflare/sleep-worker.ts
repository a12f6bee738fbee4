/** A Worker that logs each time its object is loaded into memory. */
import { syncObject } from '../../src/cloudflare/index.ts'
import worker from './tenant-worker.ts'

export default { fetch: worker.fetch }

export class Tenant extends syncObject((env: { ADMIN_KEY: string; IDLE_MS: string }) => {
  console.log('object loaded')
  return { adminKey: env.ADMIN_KEY, idleMs: Number(env.IDLE_MS), logLevel: 'info' }
}) {}
