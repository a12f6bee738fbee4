/** The main entry runs in browsers. */
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'

const root = fileURLToPath(new URL('..', import.meta.url))

/** All files that a file imports, by way of others, too. */
function graph(file: string, seen: Set<string> = new Set()): Set<string> {
  if (seen.has(file)) return seen
  seen.add(file)
  for (const [, path] of readFileSync(file, 'utf8').matchAll(/from '(\.[^']+)'/g))
    graph(join(dirname(file), path!), seen)
  return seen
}

test('the main entry imports nothing of Node', () => {
  const files = [...graph(join(root, 'src/index.ts'))]
  expect(files.length).toBeGreaterThan(20)
  const foreign = files.flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/(?:from|import\() ?'([^'.][^']*)'/g)].map(([, name]) => name),
  )
  const allowed = [
    '@joinery/core',
    '@joinery/core/base64',
    '@joinery/core/repeat',
    '@joinery/core/system',
    '@joinery/http-client/common',
    '@joinery/http-client/document-requests',
    '@joinery/query',
    '@joinery/sync',
    '@joinery/sync/backoff',
    '@joinery/core/internal',
    '@joinery/core/internal/forward-rounds',
    '@joinery/core/internal/repeat-series',
    '@joinery/core/internal/stand-ins',
    '@joinery/http-client/internal',
    '@joinery/http-client/internal/send',
    '@joinery/storage/internal/indexeddb-anchor',
    '@joinery/storage/internal/indexeddb-existing',
    '@joinery/storage/internal/indexeddb-timeout',
    '@joinery/storage/internal/page-store',
    '@joinery/sync/internal',
    '@joinery/sync/internal/device',
    '@joinery/transport/websocket',
  ]
  expect([...new Set(foreign)].filter((name) => !allowed.includes(name as string))).toEqual([])
  const ambient = files.filter((file) =>
    /\b(?:Date\.now|Math\.random|setTimeout|process\.|Buffer)\b/.test(readFileSync(file, 'utf8')),
  )
  expect(ambient).toEqual([])
})
