import { join } from 'node:path'
import { expect } from 'vitest'
import { temporaryDirectory } from '../joinery.ts'
import { startHere } from '../start-here.ts'

export const newStore = (): string => `sqlite:${join(temporaryDirectory(), 'store')}`

/** Runs `joinery serve` in this process. */
export async function serveHere(store: string, { tenant = 'acme', key = '' } = {}) {
  const server = startHere(['serve', '--store', store, '--addr', '127.0.0.1:0', '--private-webhooks'])
  const url = await server.url()
  const headers = { 'X-Tenant-ID': tenant, 'X-Node-ID': 'test', 'Content-Type': 'application/json' }
  return {
    url,
    stop: server.stop,
    statusWithoutKey: async () => (await fetch(`${url}/v1/docs`, { headers })).status,
    async ok(method: string, path: string, sent?: object | string): Promise<string> {
      const body = typeof sent === 'object' ? JSON.stringify(sent) : (sent ?? null)
      const response = await fetch(`${url}/v1/${path}`, { method, body, headers: { ...headers, 'X-API-Key': key } })
      const text = await response.text()
      expect(response.ok, text).toBe(true)
      return text
    },
  }
}
