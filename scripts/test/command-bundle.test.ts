import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const dist = join(import.meta.dirname, '../../lib/cli/dist')
const read = (file: string): string => readFileSync(join(dist, file), 'utf8')

function sourcesOf(chunk: string): readonly string[] {
  return read(chunk).includes('sourceMappingURL=') ? JSON.parse(read(`${chunk}.map`)).sources : []
}

test('`joinery serve` loads nothing of node replication', () => {
  const chunks = readdirSync(dist).filter((file) => file.endsWith('.js'))
  const isServe = (chunk: string) => sourcesOf(chunk).some((source) => source.endsWith('cli/src/serve.ts'))
  const loaded = new Set(['main.js', ...chunks.filter(isServe)])
  for (const chunk of loaded) {
    for (const [, imported] of read(chunk).matchAll(/^import .*"\.\/(.+)";$/gm)) loaded.add(imported as string)
  }
  const sources = [...loaded].flatMap(sourcesOf)
  expect(sources).toContainEqual(expect.stringContaining('server/src/documents/commit.ts'))
  expect(sources.filter((source) => /sync\/src\/replication|node\/src\/placement/.test(source))).toEqual([])
})
