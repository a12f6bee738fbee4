import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { sqliteStore } from '@joinery/storage/sqlite'
import { onTestFinished } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { joineryHere, temporaryDirectory } from '../joinery.ts'

/** Starts a server, and returns the commands for one of its documents. Call `stop` before exporting. */
export async function start(id = 'site') {
  const directory = temporaryDirectory()
  const path = (name: string) => join(directory, name)
  const store = await sqliteStore({ path: path('store') })
  onTestFinished(() => store.close())
  const at = await startPeople({ store })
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
  return {
    at,
    path,
    file,
    importFile,
    get: (route = '') => at.call('backend', 'GET', `docs/${encodeURIComponent(id)}${route}`),
    exportAs: (format: string, ...flags: string[]) =>
      joineryHere(['export', '--format', format, '--store', `sqlite:${path('store')}`, ...target, ...flags]),
    stop: () => at.sync.close().then(() => store.close()),
  }
}
