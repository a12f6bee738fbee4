/** The content that is held after a deletion does not leave its place. */
import { createHash } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { serveHere } from './start-here.ts'

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex')

test('copy-files and migrate leave out the files of deleted documents', async () => {
  const directory = temporaryDirectory()
  const store = `sqlite:${join(directory, 'app')}`
  const server = await serveHere(['--store', store])
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'phone', 'Content-Type': 'application/json' }
  const put = (path: string, body: string) => fetch(`${server.url}/v1/docs/${path}`, { method: 'PUT', headers, body })
  const ids = ['kept', 'deleted']
  for (const id of ids) {
    await put(id, JSON.stringify({ type: 'lww', value: hashOf(id) }))
    await put(`${id}/files/${hashOf(id)}`, id)
  }
  await fetch(`${server.url}/v1/docs/deleted`, { method: 'DELETE', headers })
  await joineryHere(['copy-files', '--from', store, '--to', `folder:${join(directory, 'daily')}`])
  await server.stop()
  await joineryHere(['migrate', '--from', store, '--to', `sqlite:${join(directory, 'moved')}`])
  const filesIn = (folder: string): string[] => {
    const names = readdirSync(join(directory, folder), { recursive: true }).join()
    return ids.filter((id) => names.includes(hashOf(id)))
  }
  expect(['app.files', 'daily', 'moved.files'].map(filesIn)).toEqual([ids, ['kept'], ['kept']])
})
