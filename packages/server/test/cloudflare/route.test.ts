/** What the Worker does with the errors of an object's stub, which local workerd does not produce. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { routeSync } from '../../src/cloudflare/route.ts'

/** Routes a request to stubs of which the first `failures` fail. */
async function route(method: string, flags: object, failures = 1) {
  const printed = vi.spyOn(console, 'error').mockReturnValue()
  onTestFinished(() => printed.mockRestore())
  let stubs = 0
  const failure = Object.assign(new Error('lost'), flags)
  const get = () => {
    stubs += 1
    return { fetch: stubs > failures ? async () => Response.json({}) : () => Promise.reject(failure) }
  }
  const request = new Request('http://localhost/sync/acme/v1/docs/a', { method })
  const response = await routeSync(request, { idFromName: (name) => name, get })!
  const { code } = (await response.json()) as { code?: string }
  return [response.status, code, response.headers.get('retry-after'), stubs]
}

test('an overloaded object is not asked again, and clients are told to stay away', async () => {
  expect(await route('GET', { overloaded: true, retryable: true })).toEqual([503, 'OVERLOADED', '30', 1])
})

test('a read is repeated once after a retryable error', async () => {
  expect(await route('GET', { retryable: true })).toEqual([200, undefined, null, 2])
  expect(await route('GET', { retryable: true }, 2)).toEqual([503, 'STORE_UNAVAILABLE', '1', 2])
})

test('a write, and a read after another error, are not repeated', async () => {
  expect(await route('PUT', { retryable: true })).toEqual([503, 'STORE_UNAVAILABLE', '1', 1])
  expect(await route('GET', {})).toEqual([503, 'STORE_UNAVAILABLE', '1', 1])
})
