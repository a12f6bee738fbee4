/** A store that was filled with `--no-files` knows which files it lacks. */
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { serveHere } from './start-here.ts'

test('verify and backup name the files that were left out, until they are copied', async () => {
  const directory = temporaryDirectory()
  const storeOf = (name: string): string => `sqlite:${join(directory, name)}`
  const [store, bare, whole] = [storeOf('app'), join(directory, 'bare.jsonl'), join(directory, 'whole.jsonl')]
  const hash = createHash('sha256').update('a picture').digest('hex')
  const server = await serveHere(['--store', store])
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'phone', 'Content-Type': 'application/json' }
  const put = (path: string, body: string) => fetch(`${server.url}/v1/docs/${path}`, { method: 'PUT', headers, body })
  await put('plan', JSON.stringify({ type: 'lww', value: hash }))
  await put(`plan/files/${hash}`, 'a picture')
  const status = async (...args: string[]) => (await joineryHere(args)).code
  expect(await status('backup', '--no-files', '--store', store, bare)).toBe(0)
  await server.stop()
  expect(await status('backup', '--store', store, whole)).toBe(0)

  const fillings = [
    ['restore', bare, '--store'],
    ['restore', whole, '--no-files', '--store'],
    ['migrate', '--no-files', '--from', store, '--to'],
  ]
  for (const [index, filling] of fillings.entries()) {
    const copy = storeOf(`copy${index}`)
    expect(await status(...filling, copy)).toBe(0)
    const verified = await joineryHere(['verify', '--store', copy])
    expect([verified.code, verified.stdout + verified.stderr]).toEqual([3, expect.stringContaining(hash)])
    expect(await status('backup', '--store', copy, join(directory, `${index}.jsonl`))).toBe(3)
    expect(await status('copy-files', '--from', store, '--to', copy)).toBe(0)
    expect(await status('verify', '--store', copy)).toBe(0)
  }
})
