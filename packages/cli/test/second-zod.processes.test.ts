/** In a project that has its own zod, npm gives that copy to `@hono/zod-openapi`, and another to Joinery. */
import { expect, test } from 'vitest'
import { serve } from './joinery.ts'

const moduleOf = (source: string): string => `data:text/javascript,${encodeURIComponent(source)}`

const HOOKS = moduleOf(`
  export async function resolve(name, context, next) {
    const found = await next(name, context)
    const isCopy = found.url.includes('/node_modules/zod/') && /@hono\\/|\\?copy$/.test(context.parentURL)
    return isCopy ? { ...found, url: found.url + '?copy' } : found
  }`)

test('the HTTP API works if its libraries use another copy of zod', async () => {
  const register = moduleOf(`import { register } from 'node:module'; register(${JSON.stringify(HOOKS)})`)
  const { url } = await serve(['--store', 'memory:'], { NODE_OPTIONS: `--import=${register}` })
  expect(await (await fetch(`${url}/openapi.json`)).json()).toHaveProperty(['paths', '/v1/docs/{docID}'])
})
