/**
 * The HTTP requests in the pages on the catalog are correct: runs them in order against real nodes and compares the
 * output.
 * `JOINERY_UPDATE_DOCS=1 npx vitest run packages/cli/test/catalog-docs.processes.test.ts` updates the output.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { printed } from './documented.ts'
import { command, joineryHere, ROOT, temporaryDirectory } from './joinery.ts'
import { type ServingHere, serveHere } from './start-here.ts'

const BLOCK = /```sh( background)?\n([\s\S]*?)```\n(?:```json status=(\d+)\n([\s\S]*?)```)?/g

/** Defines the names that the page uses, and prints the status after each response. */
const prelude = `
set -e -o pipefail
J=(-H 'Content-Type: application/json')
curl() { command curl "$@"; }
`

/** Replaces values that differ in each run: actor epochs, times, bytes. */
function settled(value: unknown, name = ''): unknown {
  if (name === 'bytes' || name === 'time' || name === 'requestId') return '…'
  if (name === 'timestamp' || name === 'version') return 0
  if (typeof value === 'string') return value.replace(/~[-\w]{16}/g, '~…')
  if (Array.isArray(value)) return value.map((each) => settled(each))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(
    Object.entries(value).map(([member, each]) => [settled(member) as string, settled(each, member)]),
  )
}

/** Runs the examples of one page, adds the nodes that it starts to `nodes`, and returns the number of examples. */
async function runExamples(file: string, nodes: ServingHere[]): Promise<number> {
  const cwd = temporaryDirectory()
  const page = readFileSync(file, 'utf8')
  const blocks = [...page.matchAll(BLOCK)]
  expect(page.match(/^```sh/gm) ?? []).toHaveLength(blocks.length)
  let written = page
  for (const [whole, background, script = '', status, answer = ''] of blocks) {
    if (background !== undefined) {
      const [, , , ...args] = script.trim().split(/\s+/)
      const free = args.map((arg, i) => (args[i - 1] === '--addr' ? '127.0.0.1:0' : arg))
      nodes.push(
        await serveHere(
          free.map((arg, i) => (free[i - 1] === '--data' ? join(cwd, arg) : arg)),
          {},
          ['catalog', 'serve'],
        ),
      )
      continue
    }
    const [A = '', B = ''] = nodes.map(({ url }) => url)
    // The page shows the response to the last curl of a line.
    const last = script.lastIndexOf('curl ')
    const asking = `${script.slice(0, last)}curl -w '\\n%{http_code}' ${script.slice(last + 5)}`
    const { stdout, stderr } = await command('bash', ['-c', prelude + asking], { A, B })
    const split = stdout.lastIndexOf('\n')
    const got: unknown = JSON.parse(stdout.slice(0, split) || JSON.stringify(stderr))
    const code = stdout.slice(split + 1)
    if (process.env.JOINERY_UPDATE_DOCS) {
      const fenced = `\`\`\`sh\n${script}\`\`\`\n\`\`\`json status=${code}\n${printed(settled(got))}\n\`\`\``
      written = written.replace(whole, () => fenced)
      continue
    }
    expect(settled(got), script).toEqual(JSON.parse(answer))
    expect(code, script).toBe(status)
  }
  if (process.env.JOINERY_UPDATE_DOCS) writeFileSync(file, written)
  return blocks.length
}

test('every request of docs/guides/catalog.md gets the documented response', async () => {
  const flags = ['--node-id', 'node1', '--addr', '127.0.0.1:0', '--data', temporaryDirectory()]
  const node = await serveHere(flags, {}, ['catalog', 'serve'])
  expect(await runExamples(join(ROOT, 'docs/guides/catalog.md'), [node])).toBe(5)
  expect(await node.stop()).toBe(0)
})

test('every command of docs/protocol/catalog-deltas.md prints the documented output', async () => {
  const nodes: ServingHere[] = []
  expect(await runExamples(join(ROOT, 'docs/protocol/catalog-deltas.md'), nodes)).toBeGreaterThan(11)
  for (const node of nodes) expect(await node.stop()).toBe(0)
})

test('the example ends with two equal catalogs', async () => {
  const { code, stdout, stderr } = await joineryHere(['catalog', 'example'])
  expect([code, stderr]).toEqual([0, ''])
  expect(stdout).toMatch(/status: failed by node2 .* won over completed by node1[\s\S]*The two catalogs are equal\.\n$/)
})
