/** What the package promises about itself: it runs in browsers, and its documentation is real. */
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { createHttpClient } from '../src/index.ts'
import { fakeServer, stateOf } from './support/fake-server.ts'

const source = fileURLToPath(new URL('../src', import.meta.url))

/** All files that a file imports, directly or through others. */
function graph(file: string, seen: Set<string> = new Set()): Set<string> {
  if (seen.has(file)) return seen
  seen.add(file)
  for (const [, path] of readFileSync(file, 'utf8').matchAll(/from '(\.[^']+)'/g))
    graph(join(dirname(file), path!), seen)
  return seen
}

test.each([
  ['index', 20],
  ['common', 3],
])('the entry %s imports nothing of Node', (entry, filesMin) => {
  const files = [...graph(join(source, `${entry}.ts`))]
  expect(files.length).toBeGreaterThan(filesMin)
  const foreign = files.flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/(?:from|import\() ?'([^'.][^']*)'/g)].map(([, name]) => name),
  )
  const allowed = [
    '@joinery/core',
    '@joinery/core/internal',
    '@joinery/core/internal/diff',
    '@joinery/core/internal/utf8',
    '@joinery/sync',
    '@joinery/sync/backoff',
    '@joinery/sync/internal/retry-after',
    '@joinery/transport/redirects',
  ]
  expect([...new Set(foreign)].filter((name) => !allowed.includes(name as string))).toEqual([])
  const ambient = files.filter((file) =>
    /\b(?:Date\.now|Math\.random|setTimeout|process\.|Buffer)\b/.test(readFileSync(file, 'utf8')),
  )
  expect(ambient.map((file) => file.slice(source.length))).toEqual(['/host.ts'])
})

test('the example of createHttpClient does what it says', async () => {
  const server = fakeServer()
  server.otherwise = ({ path }) => ({ status: 200, body: stateOf(path, { snapshot: ['milk'] }) })
  const client = await createHttpClient({
    url: 'http://127.0.0.1:8080',
    tenant: 'home',
    nodeId: 'phone',
    fetch: server.fetch,
  })
  const pushed = await client.pushOps('shopping', 'orset', [{ type: 'add', elem: 'milk' }])
  expect(client.view('shopping')?.value).toEqual(['milk'])
  await pushed.saved()
  await client.close()
})
