import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const dist = join(import.meta.dirname, '../../lib/cli/dist')
const read = (file: string): string => readFileSync(join(dist, file), 'utf8')

function sourcesOf(chunk: string): readonly string[] {
  return read(chunk).includes('sourceMappingURL=') ? JSON.parse(read(`${chunk}.map`)).sources : []
}

const chunks = readdirSync(dist).filter((file) => file.endsWith('.js'))

/** The chunks and packages that a chunk imports statically or requires. */
function importsOf(chunk: string): string[] {
  const found = read(chunk).matchAll(/(?:^|;)import\s*(?:[\w$*,{} ]+from\s*)?"(?:\.\/)?([^"]+)"/gm)
  const required = read(chunk).matchAll(/\.exports=[\w$]+\(\)\(`([^`]+)`\)/g)
  return [...found, ...required].map(([, name]) => name as string)
}

function loadedWith(first: readonly string[]) {
  const loaded = new Set(first)
  for (const name of loaded) if (chunks.includes(name)) for (const next of importsOf(name)) loaded.add(next)
  return {
    files: [...loaded].filter((name) => chunks.includes(name)),
    packages: [...loaded].filter((name) => !chunks.includes(name) && !name.startsWith('node:')),
  }
}

const isServe = (chunk: string) => sourcesOf(chunk).some((source) => source.endsWith('cli/src/commands/serve/serve.ts'))
const serve = loadedWith(['main.js', ...chunks.filter(isServe)])

test('the command loads the packages of a subcommand only when it runs that', () => {
  expect(loadedWith(['main.js']).packages).toEqual(['commander'])
})

test('`joinery serve` starts without node replication and the HTTP API', () => {
  const sources = serve.files.flatMap(sourcesOf)
  expect(sources).toContainEqual(expect.stringContaining('server/src/documents/commit.ts'))
  const unwanted = /sync\/src\/replication|node\/src\/placement|server\/src\/http\/(routes|schemas)/
  expect(sources.filter((source) => unwanted.test(source))).toEqual([])
  expect(serve.packages.sort()).toEqual(['commander', 'hono/utils/mime', 'pino', 'prom-client', 'ws'])
})

test('`joinery serve` starts from few files, with one byte per character', () => {
  expect(serve.files.length).toBeLessThanOrEqual(25)
  expect(serve.files.filter((file) => /\P{ASCII}/u.test(read(file)))).toEqual([])
})

test.each(['compaction-worker.js', 'sqlite-worker.js'])('the thread of %s loads one file', (worker) => {
  expect(loadedWith([worker]).files).toHaveLength(1)
})

test('no files import each other, which could run a module before its dependencies', () => {
  expect(serve.files.filter((file) => loadedWith(importsOf(file)).files.includes(file))).toEqual([])
})
