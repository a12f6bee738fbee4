import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { sqliteStore } from '@joinery/storage/sqlite'
import { onTestFinished } from 'vitest'
import { type Root, schema } from '../../../client/test/formats/fixture.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import { joineryHere, temporaryDirectory } from '../joinery.ts'

/** Starts a server, and returns the commands for one of its documents. Call `stop` before exporting. */
export async function start(id = 'site', options: Parameters<typeof startPeople>[0] = {}) {
  const directory = temporaryDirectory()
  const path = (name: string) => join(directory, name)
  const store = await sqliteStore({ path: path('store') })
  onTestFinished(() => store.close())
  const at = await startPeople({ store, ...options })
  const target = ['--tenant', 'acme', '--id', id]
  function file(name: string, content: object | string): string {
    writeFileSync(path(name), typeof content === 'string' ? content : JSON.stringify(content))
    return path(name)
  }
  async function importFile(from: string, content: object | string, ...flags: string[]) {
    const args = ['import', '--from', from, file('input', content), '--url', at.url, '--json', ...target, ...flags]
    const result = await joineryHere(args, { JOINERY_API_KEY: 'backend' })
    return { ...result, ...JSON.parse(result.stdout || '{}') }
  }
  /** Sends a request with a file as its body, or gets one. */
  async function http(method: string, route: string, body?: string | Uint8Array, more: object = {}) {
    const headers = {
      'X-Tenant-ID': 'acme',
      'X-Node-ID': 'office',
      'X-API-Key': 'backend',
      'Content-Type': 'application/json',
      ...more,
    }
    const response = await fetch(`${at.url}/v1/docs/${encodeURIComponent(id)}/${route}`, {
      method,
      headers,
      body: body ?? null,
    })
    const text = await response.text()
    return { status: response.status, headers: response.headers, text, json: JSON.parse(text) }
  }
  /** Opens the document, and returns functions that save an edit and read the server's state. */
  async function device() {
    const doc = at.client('backend').open(id, schema)
    await doc.loaded
    async function save(edit: (root: Root) => unknown): Promise<void> {
      doc.change((root) => void edit(root))
      await doc.saved()
    }
    async function latest(): Promise<Root> {
      const fresh = at.client('backend').open(id, schema)
      await fresh.loaded
      return fresh.root
    }
    return { save, latest }
  }
  return {
    http,
    device,
    compact: () => at.sync.service.compact({ scope: {}, keepVersions: 0 }),
    at,
    store,
    path,
    file,
    importFile,
    get: (route = '') => at.call('backend', 'GET', `docs/${encodeURIComponent(id)}${route}`),
    exportAs: (format: string, ...flags: string[]) =>
      joineryHere(['export', '--format', format, '--store', `sqlite:${path('store')}`, ...target, ...flags]),
    stop: () => at.sync.close().then(() => store.close()),
  }
}
