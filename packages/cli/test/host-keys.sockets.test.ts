/** The roles of API keys, on every route of a node, a cluster and a catalog. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ANY_PORT } from './cluster-node.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { startHere } from './start-here.ts'

const OPEN = ['/healthz', '/readyz', '/openapi.json']
/** The routes whose method does not tell whether they write. */
const EXCEPTIONS = ['post /v1/inventory/compare', 'get /crdt/delta']

test.each([
  ['node', 'start', '--name=a', '--http'],
  ['cluster', 'start', '--name=a', '--addr'],
  ['catalog', 'serve', '--node-id=a', '--addr'],
])('a %s lets readers read, and writers write', async (...command) => {
  const directory = temporaryDirectory()
  const [store, secret] = [`--store=sqlite:${join(directory, 'store')}`, `--secret=${join(directory, 'secret')}`]
  await joineryHere(['node', 'keygen', secret])
  const create = async (...flags: string[]): Promise<string> =>
    /jk_\S+/.exec((await joineryHere(['keys', 'create', '--tenant=node', store, ...flags])).stdout)?.[0] as string
  const [reader, revoked] = [await create('--role=reader'), await create('--role=reader')]
  await joineryHere(['keys', 'revoke', revoked.slice(3, 19), store])
  const writers = [await create('--role=writer'), await create()]
  const limited = [await create('--role=none'), await create('--role=writer', '--documents=a/*')]
  const outsiders = ['', revoked, reader.slice(0, 20) + 'A'.repeat(43), ...limited]

  const url = await startHere([...command, ANY_PORT, `--listen=tcp://${ANY_PORT}`, secret, store]).url()
  const { paths } = (await (await fetch(`${url}/openapi.json`)).json()) as { paths: Record<string, object> }
  expect(Object.keys(paths)).toContain('/metrics')
  for (const [path, methods] of Object.entries(paths).filter(([path]) => !OPEN.includes(path))) {
    for (const method of Object.keys(methods)) {
      const refusalOf = async (key: string): Promise<number | undefined> => {
        const { status, body } = await fetch(url + path, { method, headers: { 'x-api-key': key } })
        await body?.cancel()
        return [401, 403].find((refusal) => refusal === status)
      }
      const route = `${method} ${path}`
      const isRead = (method === 'get') !== EXCEPTIONS.includes(route)
      expect(await refusalOf(reader), route).toBe(isRead ? undefined : 403)
      for (const key of writers) expect(await refusalOf(key), route).toBeUndefined()
      for (const key of outsiders) expect(await refusalOf(key), route).toBe(401)
    }
  }
})
