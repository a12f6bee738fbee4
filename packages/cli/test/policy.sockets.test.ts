/** `joinery serve --policy FILE`. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { serveHere } from './start-here.ts'

function moduleWith(source: string): string {
  const file = join(temporaryDirectory(), 'policy.mjs')
  writeFileSync(file, source)
  return file
}

test('the policy in a file decides', async () => {
  const file = moduleWith(`export async function policy(request) {
    if (request.action !== 'write') return true
    const { before, patches } = await request.preview()
    return before !== null && patches.some(({ value }) => value < before) ? 'the price only rises' : true
  }`)
  const server = await serveHere(['--store', 'memory:', '--policy', file])
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', 'Content-Type': 'application/json' }
  const put = async (value: number) => {
    const body = JSON.stringify({ type: 'lww', value })
    const answer = await fetch(`${server.url}/v1/docs/price`, { method: 'PUT', headers, body })
    return [answer.status, ((await answer.json()) as { detail?: string }).detail]
  }
  expect([await put(3), await put(5), await put(4)]).toEqual([
    [201, undefined],
    [200, undefined],
    [403, 'the price only rises'],
  ])
  expect(await server.stop()).toBe(0)
})

test.each([
  ['export const rules = {}', 'exports no function "policy"'],
  ['export function policy( {', 'cannot load'],
])('a file with %j is refused', async (source, message) => {
  const args = ['serve', '--store', 'memory:', '--addr', '127.0.0.1:0', '--policy', moduleWith(source)]
  const { code, stderr } = await joineryHere(args)
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)])
})
